import { Option, type Command } from 'commander';
import { Failure } from '#client/failure.js';
import { EchoServer } from './echo-server.js';
import { modelNames, type ModelName } from './io-models.js';
import type { CommandParts } from '../shared/report/command-parts.js';
import { refusals } from '../shared/texts/echo-texts.js';
import { sentenceFor } from '../shared/texts/lab-texts.js';

interface ServeOptions {
  readonly model: ModelName;
  readonly port: number;
}

/** `tristate lab io serve`: one server alone, whose system calls another program can count. */
export function addEchoServer(lab: Command, { wholeNumber }: CommandParts): void {
  lab
    .enablePositionalOptions()
    .command('serve')
    .description('run the echo server of one model until Ctrl-C, for example to count its system calls')
    .addOption(new Option('--model <name>', 'way to wait').choices(modelNames).makeOptionMandatory())
    .addOption(
      new Option('--port <number>', 'port on loopback; 0 stands for a free one')
        .default(8890)
        .argParser(wholeNumber(0, 65_535)),
    )
    .addHelpText('after', '\nPrints "ready PID PORT". Count the calls: strace -f -c -p PID')
    .action(serve);
}

async function serve({ model, port }: ServeOptions): Promise<void> {
  const server = new EchoServer(model, { port });
  const start = await server.start();
  if (start.kind === 'refused') {
    server.kill();
    throw new Failure(`Cannot serve with the model ${model}: ${sentenceFor(refusals, start.refusal)}`);
  }
  process.stdout.write(`ready ${server.pid} ${start.port}\n`);
  throw await server.ended;
}
