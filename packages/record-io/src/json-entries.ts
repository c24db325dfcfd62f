import { isUtf8 } from 'node:buffer'
import type { RecordToProduce } from '@ottla/client'
import { membersOf } from '@ottla/java-compat/raw-json'
import { isBlank } from './input-lines.ts'
import { recordOfJson, requireObject } from './json-record.ts'
import { isExport, keyIndexOf, keyOfJson, type RowOptions } from './row-records.ts'
import { UsageError } from './user-errors.ts'
import { decodeUtf8 } from './utf8.ts'

/**
 * Returns a function that parses each line of a JSON lines file. The first line determines whether the lines are
 * exported Kafka records or plain rows.
 */
export function jsonLineReader(options: RowOptions): (line: Buffer) => RecordToProduce | undefined {
  let isExported: boolean | undefined
  return (line) => {
    if (isBlank(line)) return undefined
    if (!isUtf8(line)) throw new UsageError('this is not UTF-8; save the file as UTF-8')
    if (isExported) return recordOfJson(line)
    // `membersOf` expects one character per byte.
    const text = line.toString('latin1')
    requireObject(text, line)
    const members = membersOf(text)
    const names = members.map(({ name }) => name)
    isExported ??= isExport(names, options)
    if (isExported) return recordOfJson(line)
    const key = members[keyIndexOf(names, options.keyColumn)]?.text
    return { key: keyOfJson(key && decodeUtf8(Buffer.from(key, 'latin1'))), value: line }
  }
}
