import { createServer, type IncomingHttpHeaders } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';

type OtlpAttributes = { key: string; value: object }[];

interface OtlpSpan {
  traceId: string;
  spanId: string;
  parentSpanId?: string;
  traceState?: string;
  name: string;
  /** The code is 0 for UNSET, and 2 for ERROR. */
  status: { code: number };
}

interface OtlpRequest {
  resourceSpans: {
    resource: { attributes: OtlpAttributes };
    scopeSpans: {
      spans: (Omit<OtlpSpan, 'status'> & { status?: { code?: number }; attributes?: OtlpAttributes })[];
    }[];
  }[];
}

/** With the attributes of its process. */
export type CollectedSpan = OtlpSpan & { attributes: Record<string, unknown> };

/** Receives OTLP over HTTP on a free port, and reads the spans of requests in JSON. */
export class CollectorForTest {
  url = '';
  readonly requests: { path: string | undefined; headers: IncomingHttpHeaders; body: Buffer }[] = [];
  readonly spans: CollectedSpan[] = [];
  /** Responses wait for this. */
  answering = Promise.resolve();
  private readonly server = createServer((request, response) => {
    const { url: path, headers } = request;
    buffer(request)
      .then(async (body) => {
        this.requests.push({ path, headers, body });
        const isJson = headers['content-type'] === 'application/json';
        if (isJson) this.spans.push(...spansOf(JSON.parse(body.toString()) as OtlpRequest));
        await this.answering;
        response.end(isJson ? '{}' : '');
      })
      .catch(() => response.destroy());
  });

  async start(): Promise<void> {
    await new Promise<void>((resolve) => this.server.listen(0, '127.0.0.1', resolve));
    this.url = `http://127.0.0.1:${(this.server.address() as AddressInfo).port}`;
  }

  stop(): void {
    this.server.close();
    this.server.closeAllConnections();
  }
}

function spansOf({ resourceSpans }: OtlpRequest): CollectedSpan[] {
  const plain = (attributes: OtlpAttributes): Record<string, unknown> =>
    Object.fromEntries(attributes.map(({ key, value }) => [key, Object.values(value)[0]]));
  return resourceSpans.flatMap(({ resource, scopeSpans }) =>
    scopeSpans
      .flatMap(({ spans }) => spans)
      .map((span) => ({
        ...span,
        // JSON may leave out a default value.
        status: { code: 0, ...span.status },
        attributes: plain([...resource.attributes, ...(span.attributes ?? [])]),
      })),
  );
}
