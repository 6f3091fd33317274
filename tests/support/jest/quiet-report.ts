import { closingLine, failedLines, type RunResults } from './closing-line.js';

interface SuiteResult {
  readonly testFilePath: string;
  readonly failureMessage?: string | null;
}

const moreTests = `
More tests:
  npm run test:system    other stages, crashes, the console in a browser, the chart, long simulations
  npm run lint           types, style, format and documents
  npm test -- PATTERN    the suites whose path matches
`;

const progressIntervalMs = 20_000;

const print = (text: string): void => void process.stderr.write(`${text}\n`);

/** Report of `npm test`: a line of progress now and then, each failure at once, and the count at the end. */
export default class QuietReport {
  private readonly startedAtMs = performance.now();
  private printedAtMs = this.startedAtMs;

  onTestFileResult(_test: unknown, { testFilePath, failureMessage }: SuiteResult, results: RunResults): void {
    if (failureMessage) print(`✗ ${testFilePath}\n${failureMessage}`);
    const isLast = results.testResults.length === results.numTotalTestSuites;
    if (!isLast && performance.now() - this.printedAtMs < progressIntervalMs) return;
    this.printedAtMs = performance.now();
    const seconds = Math.round((this.printedAtMs - this.startedAtMs) / 1_000);
    print(`… ${results.testResults.length} of ${results.numTotalTestSuites} suites after ${seconds} s`);
  }

  onRunComplete(_contexts: unknown, results: RunResults): void {
    print([moreTests, ...failedLines(results.testResults), closingLine(results)].join('\n'));
  }
}
