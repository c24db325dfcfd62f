import type { Plugin, Transformation } from '../plugin.ts'
import { cast } from './cast.ts'
import { extractField } from './extract-field.ts'
import { flatten } from './flatten.ts'
import { headerFrom } from './header-from.ts'
import { dropHeaders, insertHeader } from './headers.ts'
import { hoistField } from './hoist-field.ts'
import { insertField } from './insert-field.ts'
import { maskField } from './mask-field.ts'
import { replaceField } from './replace-field.ts'
import { regexRouter, timestampRouter } from './routers.ts'
import { setSchemaMetadata } from './set-schema-metadata.ts'
import { timestampConverter } from './timestamp-converter.ts'
import { valueToKey } from './value-to-key.ts'

/** Drops every record. It is meant to be used with a predicate. */
const filter: Plugin<Transformation> = {
  className: 'org.apache.kafka.connect.transforms.Filter',
  config: {},
  create: () => ({ apply: () => null }),
}

const all = [
  ...cast,
  dropHeaders,
  ...extractField,
  filter,
  ...flatten,
  ...headerFrom,
  ...hoistField,
  ...insertField,
  insertHeader,
  ...maskField,
  regexRouter,
  ...replaceField,
  ...setSchemaMetadata,
  ...timestampConverter,
  timestampRouter,
  valueToKey,
]

/** All built-in transforms, keyed by Java class name. */
export const transformations: ReadonlyMap<string, Plugin<Transformation>> = new Map(
  all.map((each) => [each.className, { ...each, keepsTopic: () => each !== regexRouter && each !== timestampRouter }]),
)
