import {
  AlwaysOffSampler,
  AlwaysOnSampler,
  ParentBasedSampler,
  type Sampler,
  TraceIdRatioBasedSampler,
} from '@opentelemetry/sdk-trace';

/**
 * The sampler that OTEL_TRACES_SAMPLER and OTEL_TRACES_SAMPLER_ARG name. The SDK leaves these variables to its caller.
 * As the specification demands, an invalid value gets a warning and counts as unset.
 */
export function samplerOf(
  name = 'parentbased_always_on',
  ratio = 1,
  warn: (message: string) => void,
): Sampler {
  const rootName = name.trim().toLowerCase().replace('parentbased_', '');
  const root = rootSamplerOf(rootName, ratio, warn);
  if (root !== undefined) return /parentbased_/i.test(name) ? new ParentBasedSampler({ root }) : root;
  warn(`OTEL_TRACES_SAMPLER is ignored: the shop does not know ${name}`);
  return new ParentBasedSampler({ root: new AlwaysOnSampler() });
}

function rootSamplerOf(name: string, ratio: number, warn: (message: string) => void): Sampler | undefined {
  if (name === 'always_on') return new AlwaysOnSampler();
  if (name === 'always_off') return new AlwaysOffSampler();
  if (name !== 'traceidratio') return undefined;
  if (ratio >= 0 && ratio <= 1) return new TraceIdRatioBasedSampler(ratio);
  warn('OTEL_TRACES_SAMPLER_ARG is ignored: it must be from 0 to 1');
  return new TraceIdRatioBasedSampler(1);
}
