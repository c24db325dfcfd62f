import type { ConsumedRecord } from '@ottla/client'
import { recordOfJson } from '@ottla/record-io'
import { beforeAll, describe, expect, it } from 'vitest'
import { loadYaml } from '../output/lazy-yaml.ts'
import { printedRecords } from './record-text.ts'

beforeAll(loadYaml)

const bytes = (text: string) => new Uint8Array(Buffer.from(text, 'latin1'))

const record: ConsumedRecord = {
  topic: 't',
  partition: 0,
  offset: 5,
  timestampMs: 0,
  timestampType: 'create',
  key: null,
  value: bytes('v'),
  headers: [{ key: 'h', value: null }],
}

describe('printedRecords', () => {
  it('prints values byte for byte, and escapes line breaks and tabs in table rows', () => {
    const odd = { ...record, value: bytes('\xef\xbb\xbfa\xff\t\n\x1b[2J') }
    expect(printedRecords([odd, { ...record, value: null }], 'value')).toEqual(
      Buffer.from('\xef\xbb\xbfa\xff\t\n\x1b[2J\n\n', 'latin1'),
    )
    expect(printedRecords([record], 'table').toString()).toBe('0\t5\t1970-01-01T00:00:00.000Z\t-\tv\n')
    expect(printedRecords([odd], 'table').toString()).toBe(
      '0\t5\t1970-01-01T00:00:00.000Z\t-\t\ufeffa\ufffd\\t\\n\\x1b[2J\n',
    )
  })

  it('prints an out-of-range timestamp as a number', () => {
    expect(printedRecords([{ ...record, timestampMs: 2 ** 63 }], 'table').toString()).toContain('9223372036854775808')
  })

  it('prints JSON and YAML records with a stable set of fields', () => {
    expect(printedRecords([record], 'json').toString()).toBe(
      '{"topic":"t","partition":0,"offset":5,"timestampMs":0,"timestampType":"create",' +
        '"key":null,"value":"v","headers":[{"key":"h","value":null}]}\n',
    )
    expect(printedRecords([record], 'yaml').toString()).toMatch(/^---\ntopic: t\n/)
  })

  it('prints JSON from which produce restores the record byte for byte', () => {
    const contents = [
      null,
      bytes(''),
      bytes('caf\xe9'),
      bytes('\xef\xbb\xbf"\\\u0000\n'),
      Buffer.from('null é😀\u2028'),
    ]
    for (const content of contents) {
      const headers = [
        { key: 'b', value: content },
        { key: '1', value: bytes('1.0') },
        { key: 'b', value: content },
      ]
      const line = printedRecords([{ ...record, key: content, value: content, headers }], 'json')
      const { key, value, headers: read, ...place } = recordOfJson(line.subarray(0, -1))!
      const same = (one: unknown) => (one == null ? null : [...(one as Uint8Array)])
      expect([same(key), same(value)]).toEqual([same(content), same(content)])
      expect(read?.map((header) => [header.key, same(header.value)])).toEqual(
        headers.map((header) => [header.key, same(header.value)]),
      )
      expect(place).toEqual({ partition: 0, timestampMs: 0 })
    }
  })
})
