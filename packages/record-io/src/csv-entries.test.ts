import { Readable } from 'node:stream'
import { expect, it } from 'vitest'
import { type CsvOptions, csvEntries } from './csv-entries.ts'
import { jsonLineReader } from './json-entries.ts'

async function read(text: string, options: CsvOptions = {}): Promise<string[]> {
  async function* input() {
    yield Buffer.from(text)
  }
  const rows: string[] = []
  for await (const entries of csvEntries(input(), options)) {
    rows.push(...entries.map(({ record }) => Object.values(JSON.parse(String(record.value))).join('|')))
  }
  return rows
}

it.each([
  ['item,weight,price\n,kg,EUR\nflour,2,3.10\nsalt,1,0.90\n', 'line 2 looks like a row of units'],
  ['item,weight,price\n,,-\nflour,2,3.10\nsalt,1,0.90\n', 'line 2 looks like a row of units'],
  ['item;speed\nname;[km/h]\nflour;2,5\nsalt;1\n', 'line 2 looks like a row of units'],
  ['item,price\nflour,3.10\nsalt,0.90\nTotal,4.00\n', 'line 4 looks like a row of totals'],
  ['id,item,price\n1,flour,$3\n2,salt,$1\n,Grand total:,$4\n', 'line 4 looks like a row of totals'],
  ['item,price\nflour,3.10\nsalt,0.90\n,4.00\n', 'line 4 looks like a row of totals'],
  ['item,shop,price\nflour,north,3\nSubtotal,,3\nsalt,south,1\n', 'line 3 looks like a row of totals'],
])('rejects, skips or keeps the summary row of %j', async (text, message) => {
  await expect(read(text)).rejects.toThrow(message)
  expect(await read(text, { summaryRows: 'skip' })).toEqual([/flour/, /salt/].map((one) => expect.stringMatching(one)))
  expect(await read(text, { summaryRows: 'keep' })).toHaveLength(3)
})

it.each([
  'company,stations\nShell,40\nTotal,35\nAral,20\n',
  'film,year\nAlien,1979\nHeat,1995\nTotal Recall,1990\n',
  'size,currency\nL,EUR\nM,USD\n',
  'name,age\nAnn,unknown\nBob,41\n',
  'country,GDP 2024\nNarnia,unknown\nNorway,484\n',
  'report,owner\nsales,Ann\nstock,Bob\n',
  'note,amount\nrent,5\n,7\n,9\n',
])('takes every row of %j as data', async (text) => {
  expect(await read(text)).toEqual(text.trim().replaceAll(',', '|').split('\n').slice(1))
})

it('yields no record for the second line of a padded title', async () => {
  const input = Readable.from([Buffer.from('Sales,,\nAll shops,,\n,,\nid,name,city\n1,a,b\n')])
  await expect(csvEntries(input, {}).next()).rejects.toThrow('a title above the header')
})

it('drops the spaces around a delimiter only if the header has them too', async () => {
  expect(await read('id, name, note\n7, "Ann, B", " x"\n8, , y\n')).toEqual(['7|Ann, B| x', '8||y'])
  expect(await read('id | name\n7  | Ann\n')).toEqual(['7|Ann'])
  expect(await read('id,name\n7, Ann\n')).toEqual(['7| Ann'])
})

it.each([
  'Sales in March\nid,name\n1,a\n',
  'Sales in March,,\n\nid,name,city\n1,a,b\n',
  'Sales in March\nAll shops\nid;name\n1;a\n',
  'Sales, March\nid,name,city\n1,a,b\n',
  ',Sales,\nid,name,city\n1,a,b\n',
  'Sales,March 2026\nid,name\n1,a\n',
  'Shop:,North,all items\nid,name,city\n1,a,b\n',
])('names the title above the header of %j', async (text) => {
  await expect(read(text)).rejects.toThrow('a title above the header')
})

it.each(['[', '[{"id":1},{"id":2}]'])('names a JSON array that starts with %s', (line) => {
  expect(() => jsonLineReader({})(Buffer.from(line))).toThrow("jq -c '.[]'")
})
