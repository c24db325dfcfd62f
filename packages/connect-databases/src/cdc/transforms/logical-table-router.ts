import {
  ConfigError,
  type ConnectRecord,
  type ConnectSchema,
  DataError,
  defineTransform,
  originalSetting,
  type SettingsOf,
  schemas,
} from '@ottla/connect'
import { JavaPattern } from '@ottla/java-compat/regex'
import { z } from 'zod'
import { choice, compiled } from '../../sql/settings.ts'
import { DEBEZIUM_VERSION, patternSetting } from '../events/capture-settings.ts'
import { adjustSchemaName, replaceWhole } from '../events/names.ts'
import { fieldSchemaOf, isEnvelope, type Struct } from './change-record.ts'
import { SchemaCache } from './schema-cache.ts'

const ROUTES_MAX = 10_000

const settings = {
  'topic.regex': z
    .string()
    .min(1)
    .refine((text) => compiled(text) !== undefined, 'it has to be a valid regular expression')
    .describe('The topics whose records are sent to another topic.'),
  'topic.replacement': z.string().min(1).describe('The new topic name, in which $1 is the first group of topic.regex.'),
  'key.enforce.uniqueness': z
    .boolean()
    .default(true)
    .describe('Whether each key gets a field with the original topic.'),
  'key.field.name': z
    .string()
    .min(1)
    .default('__dbz__physicalTableIdentifier')
    .describe('The name of the added field.'),
  'key.field.regex': patternSetting().describe('The values of the added field to replace.'),
  'key.field.replacement': z.string().default('').describe('The replacement for a value that matches key.field.regex.'),
  'schema.name.adjustment.mode': choice(['none', 'avro', 'avro_unicode'], 'none').describe(
    'How to replace characters that Avro does not allow in the name of a schema.',
  ),
}

/** A transform that sends the changes of several tables, such as shards or partitions, to one topic. */
export const byLogicalTableRouter = defineTransform({
  name: 'io.debezium.transforms.ByLogicalTableRouter',
  version: DEBEZIUM_VERSION,
  settings,
  original: {
    name: 'Debezium 2.7 to 3.3',
    settings: { 'logical.table.cache.size': originalSetting.noEffect('The cache needs no tuning.') },
  },
  create: (given) => {
    if (given['key.field.regex'] !== '' && given['key.field.replacement'] === '')
      throw new ConfigError('key.field.replacement is required with key.field.regex')
    const router = new Router(given)
    return (record) => router.apply(record)
  },
})

interface Route {
  readonly topic: string
  /** The value of the field that is added to keys. */
  readonly table: string
}

class Router {
  readonly #settings: SettingsOf<typeof settings>
  readonly #pattern: RegExp
  readonly #routes = new Map<string, Route | null>()
  readonly #schemas = new SchemaCache()

  constructor(given: SettingsOf<typeof settings>) {
    this.#settings = given
    this.#pattern = new JavaPattern(given['topic.regex']).whole
  }

  apply<R extends ConnectRecord>(record: R): R {
    const route = this.#routeOf(record.topic)
    if (route === null) return record
    const { topic, table } = route
    const { key, keySchema, valueSchema } = record
    const hasKey = key !== null && key !== undefined
    if (hasKey && (typeof key !== 'object' || (keySchema !== null && keySchema.type !== 'struct')))
      throw new DataError(`ByLogicalTableRouter needs a struct as the key, but a key of ${record.topic} is not one`)
    const added = this.#settings['key.enforce.uniqueness'] && { [this.#settings['key.field.name']]: table }
    const isChange = valueSchema !== null && isEnvelope(record)
    return {
      ...record,
      topic,
      keySchema:
        hasKey && keySchema !== null
          ? this.#schemas.get(keySchema, topic, () => this.#keySchema(keySchema, topic))
          : null,
      key: hasKey ? { ...(key as Struct), ...added } : null,
      valueSchema: isChange
        ? this.#schemas.get(valueSchema, topic, () => this.#envelope(valueSchema, topic))
        : valueSchema,
    }
  }

  #routeOf(original: string): Route | null {
    const known = this.#routes.get(original)
    if (known !== undefined) return known
    const given = this.#settings
    const topic = this.#pattern.test(original)
      ? replaceWhole(original, given['topic.regex'], given['topic.replacement'])
      : ''
    const table = replaceWhole(original, given['key.field.regex'], given['key.field.replacement'])
    if (this.#routes.size >= ROUTES_MAX) this.#routes.clear()
    this.#routes.set(original, topic === '' ? null : { topic, table })
    return this.#routes.get(original)!
  }

  #keySchema(original: ConnectSchema, topic: string): ConnectSchema {
    const { 'key.field.name': name, 'key.enforce.uniqueness': addsField } = this.#settings
    if (addsField && fieldSchemaOf(original, name) !== undefined)
      throw new DataError(`the key already has a field ${name}; set another key.field.name`)
    const fields = [...original.fields!, ...(addsField ? [{ name, schema: schemas.string() }] : [])]
    return { ...original, name: this.#nameOf(topic, 'Key'), fields }
  }

  #envelope(original: ConnectSchema, topic: string): ConnectSchema {
    const row = { ...fieldSchemaOf(original, 'before')!, name: this.#nameOf(topic, 'Value') }
    const fields = original.fields!.map((field) =>
      /^(before|after)$/.test(field.name) ? { ...field, schema: row } : field,
    )
    return { ...original, name: this.#nameOf(topic, 'Envelope'), fields }
  }

  #nameOf(topic: string, suffix: string): string {
    return adjustSchemaName(`${topic}.${suffix}`, this.#settings['schema.name.adjustment.mode'])
  }
}
