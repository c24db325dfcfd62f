import { isUtf8 } from 'node:buffer'
import { type ConnectSchema, type ConnectValue, DataError, type SinkRecord } from '@ottla/connect'
import { bytesOf, JsonWriter, javaText } from '@ottla/connect/formats'
import { fieldAt } from '../records/field-at.ts'
import { problemOf } from '../settings/setting.ts'
import { urlPart } from './api-client.ts'
import type { HttpRequest } from './http-client.ts'
import { fillTemplate, type HttpSinkSettings, parseHeaders, replacementsOf } from './settings.ts'

/** A record that has been prepared for a request. */
export interface Entry {
  readonly record: SinkRecord
  readonly url: string
  /** The batching key. Consecutive entries with the same group may share a request. */
  readonly group: string
  /** The serialized value, or undefined for a delete. */
  readonly body: Buffer | undefined
}

/** Builds the HTTP sink's requests from records. */
export class SinkRequests {
  readonly #settings: HttpSinkSettings
  readonly #json = new JsonWriter({ writesNumericDecimals: true, replacesNull: 'required' })
  readonly #headers: Readonly<Record<string, string>>
  readonly #replacements: ReturnType<typeof replacementsOf>
  readonly #isJson: boolean

  constructor(settings: HttpSinkSettings) {
    this.#settings = settings
    this.#isJson = settings['request.body.format'] === 'json'
    this.#replacements = replacementsOf(settings)
    this.#headers = {
      'content-type': this.#isJson ? 'application/json' : 'text/plain; charset=UTF-8',
      ...parseHeaders(settings.headers, settings['header.separator']),
    }
  }

  entryOf(record: SinkRecord): Entry {
    const { 'http.api.url': template, 'batch.key.pattern': groupTemplate } = this.#settings
    const url = fillTemplate(template, (name) => {
      const text = placeholder(record, name)
      // Without its last part, the URL of one item is that of the whole collection.
      if (text === '' && (record.value === null || template.split('?')[0]!.includes(`{${name}}`)))
        throw new DataError(`the record's ${name} is empty, so the URL would name another resource`)
      // Decoding would give different binary keys the same URL.
      const bytes = bytesOf(name === 'key' ? record.key : name === 'topic' ? null : fieldAt(record.value, name))
      return bytes === undefined || isUtf8(bytes) ? urlPart(text) : bytes.toString('hex').replace(/../g, '%$&')
    })
    if (!URL.canParse(url)) throw new DataError('the record does not give a valid URL')
    const group = `${url} ${fillTemplate(groupTemplate, (name) => placeholder(record, name))}`
    return { record, url, group, body: record.value === null ? undefined : this.#bodyOf(record) }
  }

  /** Whether an entry can be added to a batch. A delete always gets its own request. */
  mayJoin(batch: readonly Entry[], next: Entry): boolean {
    const [first] = batch
    return batch.length < this.#settings['batch.max.size'] && first?.group === next.group && !!first.body && !!next.body
  }

  requestOf(batch: readonly Entry[]): HttpRequest {
    const settings = this.#settings
    const base = { url: new URL(batch[0]!.url), headers: this.#headers }
    if (batch[0]!.body === undefined) return { ...base, method: 'DELETE' }
    const brackets = settings['batch.json.as.array'] ? ['[', ',', ']'] : ['', '', '']
    const frame = this.#isJson
      ? brackets
      : [settings['batch.prefix'], settings['batch.separator'], settings['batch.suffix']]
    const [prefix, separator, suffix] = frame.map((text) => Buffer.from(text))
    const parts = batch.flatMap(({ body }, index) => [index === 0 ? prefix! : separator!, body!])
    return { ...base, method: settings['request.method'], body: Buffer.concat([...parts, suffix!]) }
  }

  #bodyOf(record: SinkRecord): Buffer {
    const { value, valueSchema } = record
    const bytes = bytesOf(value)
    if (bytes !== undefined && !this.#isJson && this.#replacements.length === 0) return bytes
    let text = this.#isJson && !isJsonText(value) ? this.#json.writerOf(valueSchema)(value) : textOf(value, valueSchema)
    for (const [pattern, replacement] of this.#replacements) {
      const filled = fillTemplate(replacement, (name) => placeholder(record, name).replace(/[$\\]/g, String.raw`\$&`))
      text = pattern.replaceAll(text, filled)
    }
    return Buffer.from(text)
  }
}

/** Whether a value is a string that holds a JSON object or array, as StringConverter produces for JSON data. */
function isJsonText(value: ConnectValue): boolean {
  return typeof value === 'string' && /^\s*[[{]/.test(value) && problemOf(() => JSON.parse(value)) === undefined
}

export function textOf(value: ConnectValue, schema: ConnectSchema | null): string {
  return bytesOf(value)?.toString() ?? javaText(value, schema)
}

function placeholder(record: SinkRecord, name: string): string {
  if (name === 'topic') return record.topic
  const value = name === 'key' ? record.key : fieldAt(record.value, name)
  if (value === null || value === undefined) throw new DataError(`the record does not have ${name} for its placeholder`)
  return value instanceof Date ? value.toJSON() : textOf(value, name === 'key' ? record.keySchema : null)
}
