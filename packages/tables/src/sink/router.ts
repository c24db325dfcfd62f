import { DataError, type SinkRecord } from '@ottla/connect'
import { kindOfCaptured } from '@ottla/connect/internal/changes'
import { BoundedPattern } from '@ottla/java-compat/bounded-regex'
import { type Clock, messageOf } from '@ottla/platform'
import { findField } from '../rows/change-events.ts'
import { toText } from '../rows/scalars.ts'
import { parseTableLabel, type SinkConfig } from './sink-config.ts'

const MATCH_TIMEOUT_MS = 1_000

/** Returns the tables that the settings name for a topic. */
export function listTables({ tables, isDynamic, defaultTableOf }: SinkConfig, topic: string): readonly string[] {
  return tables.length > 0 || isDynamic ? tables : [defaultTableOf(topic)]
}

/** Returns a function that finds a record's tables by its route field, or returns the reason why it cannot. */
export function compileRouter(
  config: SinkConfig,
  field: string,
  clock: Clock,
  modeOf: (table: string) => { readonly isUpsert: boolean; readonly mayUpsert: boolean },
): (record: SinkRecord) => readonly string[] | Error {
  const options = { timeoutMs: MATCH_TIMEOUT_MS, now: () => clock.monotonicMs() }
  const patterns = config.tables.map(
    (label) => new BoundedPattern(`\\A(?:${config.tableOf(label).routeRegex})\\z`, options),
  )
  const listUpserted = () => config.tables.filter((label) => modeOf(label).isUpsert)
  // Without the metadata column, a delete would also remove the rows of other topics.
  const spreadsDeletes = config.tables
    .map(config.tableOf)
    .some(({ isRoutedByNewRow, metadataColumn }) => isRoutedByNewRow && (config.listsOneTopic || metadataColumn !== ''))
  return ({ key, value, error }) => {
    if (error !== undefined) return error
    // A tombstone has no route field, so its key is deleted from every table that may have it.
    if (value === null) return listUpserted()
    const route = findField({ schema: null, value }, field).value
    if (route === null) {
      const isDelete = spreadsDeletes && key !== null && kindOfCaptured(value) === 'delete'
      if (isDelete && config.tables.every((label) => modeOf(label).mayUpsert)) return listUpserted()
      return new DataError(`the record has no route field ${field}`)
    }
    if (config.isDynamic) {
      const name = parseTableLabel(toText(route).toLowerCase())
      return name
        ? [[...name.namespace, name.name].join('.')]
        : new DataError(`the route field ${field} is not a valid table name`)
    }
    try {
      return config.tables.filter((_, index) => patterns[index]!.find(toText(route), 1).length > 0)
    } catch (cause) {
      return new DataError(`cannot match the route field ${field}: ${messageOf(cause)}`, { cause })
    }
  }
}
