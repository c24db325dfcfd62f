import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { parquetWriteBuffer } from 'hyparquet-writer'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { awkwardRecords, type CommandFixture, startCommandFixture } from '../../testing/command-fixture.ts'

let kafka: CommandFixture
beforeAll(async () => {
  kafka = await startCommandFixture()
  await kafka.topic('odd', 3, awkwardRecords)
  await kafka.topic('empty', 1)
})
afterAll(() => kafka.stop())

describe('ottla export', () => {
  it.each(['jsonl', 'csv', 'tsv', 'parquet'])(
    'writes a .%s file that import restores byte for byte',
    async (extension) => {
      const file = join(kafka.folder, `odd.${extension}`)
      expect((await kafka.ottla('export', 'odd', file)).err).toContain('7 records exported')
      expect((await kafka.ottla('import', extension, file)).err).toContain(`created ${extension} with 3 partitions`)
      expect(await kafka.contents(extension)).toEqual(await kafka.contents('odd'))
      expect((await kafka.ottla('export', 'empty', file, '--yes')).code).toBe(0)
      expect((await kafka.ottla('import', extension, file)).err).toBe(`0 records written to ${extension}\n`)
    },
  )

  it('escapes cells that a spreadsheet would evaluate as formulas', async () => {
    const { out } = await kafka.ottla('export', 'odd', '-', '--format', 'csv', '--key', '=1+1')
    expect(out.split('\r\n')[1]).toMatch(/^odd,1,1,1970-01-01T00:00:00.004Z,'=1\+1,".*",\[\],escaped,text$/)
  })

  it('replaces an existing file only with --yes and only on success', async () => {
    const file = kafka.file('kept.csv', 'old')
    expect(await kafka.ottla('export', 'odd', file)).toMatchObject({ code: 2, err: expect.stringContaining('--yes') })
    expect((await kafka.ottla('export', 'absent', file, '--yes')).code).toBe(1)
    expect(readFileSync(file, 'utf8')).toBe('old')
    expect(readdirSync(kafka.folder).filter((name) => name.endsWith('.part'))).toEqual([])
  })
})

describe('ottla import', () => {
  let count = 0
  async function imported(name: string, content: string | Uint8Array, ...args: string[]): Promise<string> {
    const topic = `rows${++count}`
    const { code, err } = await kafka.ottla('import', topic, kafka.file(name, content), ...args)
    if (code === 0) return (await kafka.ottla('consume', topic, '--from', ':end', '-f', '%k %v\\n')).out
    expect((await kafka.client.admin.listTopics()).map((one) => one.name)).not.toContain(topic)
    return err
  }
  const rows = '007 {"id":"007","name":"Zoë, A"}\n'

  it.each([
    ['commas', 'id,name\n007,"Zoë, A"', []],
    ['semicolons, a mark and empty rows', '\ufeff\r\nid;name\r\n;\r\n007;Zoë, A\r\n\r\n', []],
    ['UTF-16 with tabs', Buffer.from('\ufeffid\tname\r\n007\tZoë, A\r\n', 'utf16le'), []],
    ['a declared delimiter', 'sep=|\rid|name\r007|Zoë, A\r', []],
    ['a named encoding', Buffer.from('id;name\n007;Zoë, A\n', 'latin1'), ['--encoding', 'windows-1252']],
  ])('converts CSV with %s to JSON values', async (_name, content, args) => {
    expect(await imported('a.csv', content, '--key-column', 'ID', ...args)).toBe(rows)
  })

  it('keeps JSON lines unchanged, and Parquet integers at full precision', async () => {
    const line = '{"id": 12345678901234567890, "value": "é"}'
    expect(await imported('a.jsonl', `${line}\r\n\n`, '--key-column', 'value')).toBe(`é ${line}\n`)
    const columnData = [
      { name: 'id', data: [9_007_199_254_740_993n] },
      { name: 'at', data: [new Date(1_500)] },
      { name: 'note', data: [null], type: 'STRING' as const },
    ]
    const parquet = parquetWriteBuffer({ columnData, codec: 'GZIP', compressors: { GZIP: (page) => gzipSync(page) } })
    expect(await imported('a.parquet', new Uint8Array(parquet), '--key-column', 'id')).toBe(
      '9007199254740993 {"id":9007199254740993,"at":"1970-01-01T00:00:01.500Z","note":null}\n',
    )
  })

  it.each([
    ['a.csv', 'id,name\n1,a\n2,b,c\n', 'line 3: the row has 3 cells and the header 2'],
    ['a.csv', 'id,name\n1,"a\n', 'not valid CSV: Quote Not Closed'],
    ['a.csv', 'id,id\n1,2\n', 'the column id twice'],
    ['a.csv', Buffer.from('id\n\xe9\n', 'latin1'), 'use --encoding for another'],
    ['a.csv', 'topic,partition,offset,timestamp,value\nt,0,0,1/2/26,v\n', "line 2: timestamp '1/2/26'"],
    ['a.jsonl', '{"a":1}\n{"a":\n', 'line 2: this is not JSON'],
    ['a.parquet', 'id,name\n1,a\n', 'cannot be read as Parquet'],
    ['a.xlsx', '', 'use --format to choose the format'],
  ])('writes nothing from %s containing %j', async (name, content, text) => {
    expect(await imported(name, content)).toContain(text)
  })
})
