import { int32, list, setting } from '@ottla/platform/config'
import { areClientSelectors } from '../limits.ts'

/** The settings of a client metrics subscription (KIP-714). */
export const clientMetricsSettings = {
  metrics: setting(
    list().default(''),
    'cluster-wide',
    'The prefixes of the metric names that clients are asked to push; * requests all metrics.',
  ),
  'interval.ms': setting(
    int32().min(100).max(3600000).default('300000'),
    'cluster-wide',
    'How often clients push their metrics.',
  ),
  match: setting(
    list().refine('a comma-separated list of NAME=PATTERN', areClientSelectors).default(''),
    'cluster-wide',
    'The name=pattern selectors that a client must match; an empty list matches all clients.',
  ),
}
