import { clientMetricsDefinition } from '@ottla/broker-config'
import { compileLinearRegex } from '@ottla/coordinator'
import { ConfigResourceType, configKey, type MetadataImage } from '@ottla/metadata'
import type { Logger } from '@ottla/platform'
import { KafkaError } from '@ottla/protocol'

export type ClientProperties = Readonly<Record<string, string>>

/** The combined requirements of all subscriptions that match a client. */
export interface WantedMetrics {
  readonly prefixes: readonly string[]
  readonly intervalMs: number
}

interface Subscription extends WantedMetrics {
  readonly selectors: readonly ((client: ClientProperties) => boolean)[]
}

const KEY_PREFIX = configKey(ConfigResourceType.CLIENT_METRICS, '')
const ALL_METRICS = '*'
/** The longest interval before a client requests its subscription again. */
const INTERVAL_MS_MAX = 300_000

/** The CLIENT_METRICS subscriptions in the metadata, compiled once per config change. */
export class Subscriptions {
  readonly #logger: Logger
  #configs: MetadataImage['configs'] | undefined
  #all: readonly Subscription[] = []

  constructor(logger: Logger) {
    this.#logger = logger
  }

  wantedOf(client: ClientProperties, { configs }: MetadataImage): WantedMetrics {
    if (configs !== this.#configs) {
      this.#configs = configs
      this.#all = [...configs].filter(([key]) => key.startsWith(KEY_PREFIX)).map(([, texts]) => this.#compile(texts))
    }
    const matching = this.#all.filter(({ selectors }) => selectors.every((matches) => matches(client)))
    const prefixes = new Set(matching.flatMap((subscription) => subscription.prefixes))
    return {
      prefixes: prefixes.has(ALL_METRICS) ? [ALL_METRICS] : [...prefixes].sort(),
      intervalMs: matching.reduce((shortest, { intervalMs }) => Math.min(shortest, intervalMs), INTERVAL_MS_MAX),
    }
  }

  #compile(texts: ReadonlyMap<string, string>): Subscription {
    const { metrics, intervalMs, match } = clientMetricsDefinition.read(texts).config
    return { prefixes: metrics, intervalMs, selectors: match.map((selector) => this.#selectorOf(selector)) }
  }

  /**
   * Compiles one `match` selector of a subscription. Clients control the matched strings, so matching must take linear
   * time.
   */
  #selectorOf(selector: string): Subscription['selectors'][number] {
    const [name = '', pattern = ''] = selector.split('=').map((part) => part.trim())
    try {
      const regex = compileLinearRegex(pattern, 'The pattern')
      return (client) => regex.matches(client[name] ?? '')
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      this.#logger.warn({ selector, reason: error.message }, 'a subscription to client metrics matches no client')
      return () => false
    }
  }
}
