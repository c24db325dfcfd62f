import { consumerSettings } from '../consumer/consumer-settings.ts'
import { shareConsumerSettings } from '../share/share-settings.ts'
import { clientSettings, isWithoutEffect } from './client-settings.ts'
import { nearest, type OptionsOf } from './parse-settings.ts'
import { producerSettings } from './producer-settings.ts'
import { securitySettings } from './security-settings.ts'

const connectionSettings = { ...clientSettings, ...securitySettings }

/** The entries of a properties file, split into the options of each component. */
export interface SettingsByOwner {
  /** The options for `connect`. */
  readonly client: OptionsOf<typeof connectionSettings> & {
    /** The brokers to connect to, as `host:port` separated by commas. */
    readonly 'bootstrap.servers'?: string
  }
  /** The options for `client.producer`. */
  readonly producer: OptionsOf<typeof producerSettings>
  /** The options for `client.consumer`. */
  readonly consumer: OptionsOf<typeof consumerSettings>
  /** The options for `client.shareConsumer`. */
  readonly shareConsumer: OptionsOf<typeof shareConsumerSettings>
  /** Unknown names, each with the nearest known one. */
  readonly unknown: readonly {
    /** The name as it was given. */
    readonly name: string
    /** The known name that it resembles, if any. */
    readonly nearest: string | undefined
  }[]
}

/** Matches the Java client settings that this client replaces with an option, or that only other tools use. */
const elsewhere = /^((key|value)\.(de)?serializer|partitioner\.class|interceptor\.classes|default\.api\.timeout\.ms)$/

/**
 * Splits the entries of a Java client properties file into client, producer, consumer and share consumer options. One
 * file often serves several applications, so it may mix all of them.
 */
export function settingsByOwner(entries: Iterable<readonly [name: string, value: string]>): SettingsByOwner {
  const tables = {
    client: connectionSettings,
    producer: producerSettings,
    consumer: consumerSettings,
    shareConsumer: shareConsumerSettings,
  }
  const sorted: Record<keyof typeof tables, Record<string, string>> = {
    client: {},
    producer: {},
    consumer: {},
    shareConsumer: {},
  }
  const unknown: { name: string; nearest: string | undefined }[] = []
  const names = ['bootstrap.servers', ...Object.values(tables).flatMap((table) => Object.keys(table))]
  for (const [name, value] of entries) {
    if (name === 'bootstrap.servers') sorted.client[name] = value
    for (const [owner, table] of Object.entries(tables)) {
      if (name in table) sorted[owner as keyof typeof tables][name] = value
    }
    if (names.includes(name) || isWithoutEffect(name) || elsewhere.test(name)) continue
    unknown.push({ name, nearest: nearest(name, names) })
  }
  return { ...sorted, unknown }
}
