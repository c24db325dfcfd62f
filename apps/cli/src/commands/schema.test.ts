// @module-tag slow
import { scryptSync } from 'node:crypto'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type DiskBroker, startDiskBroker } from '@ottla/broker/testing'
import { type Client, connect } from '@ottla/client'
import { listenLocally } from '@ottla/platform/testing'
import { SchemaRegistryServer } from '@ottla/schema-registry'
import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import { explain } from '../errors/report.ts'
import { program } from '../program/all-commands.ts'

let kafka: DiskBroker
let client: Client
let server: SchemaRegistryServer
let folder: string
let url: string

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'ottla-schema-'))
  kafka = await startDiskBroker({ settings: { 'group.initial.rebalance.delay.ms': '0' } })
  client = await connect({ bootstrapServers: kafka.bootstrap })
  const hash = scryptSync('secret', 'salt', 64).toString('base64')
  const usersFile = JSON.stringify({
    users: [{ username: 'ann', algorithm: 'scrypt', salt: 'salt', password: hash }],
    acls: [{ username: 'ann', operation: 'Write', resource: '.*' }],
  })
  const place = { ...kafka.platform, client, listeners: [{ host: '127.0.0.1', port: 0 }] }
  server = await SchemaRegistryServer.start({ ...place, usersFile })
  url = `http://127.0.0.1:${server.listeners[0]!.port}`
})

afterAll(async () => {
  await server?.stop()
  await client?.close()
  await kafka?.stop()
  rmSync(folder, { recursive: true })
})

const run = (...args: string[]) => ottla('schema', ...args)

async function ottla(...args: string[]): Promise<{ out: string; err: string; code: number }> {
  const [printed, told]: string[][] = [[], []]
  const out = vi.spyOn(process.stdout, 'write').mockImplementation((text) => printed!.push(String(text)) > 0)
  const err = vi.spyOn(process.stderr, 'write').mockImplementation((text) => told!.push(String(text)) > 0)
  const result = () => ({ out: printed!.join(''), err: told!.join(''), code: Number(process.exitCode ?? 0) })
  try {
    const access = args.includes('--registry') ? [] : ['--registry', url.replace('//', '//ann:secret@')]
    await program().parseAsync([...args, ...access], { from: 'user' })
    return result()
  } catch (error) {
    const { code, text = '' } = explain(error)
    return { ...result(), err: text, code }
  } finally {
    process.exitCode = 0
    out.mockRestore()
    err.mockRestore()
  }
}

function save(name: string, content: unknown): string {
  const path = join(folder, name)
  mkdirSync(join(path, '..'), { recursive: true })
  writeFileSync(path, typeof content === 'string' || content instanceof Uint8Array ? content : JSON.stringify(content))
  return path
}

const record = (name: string, ...fields: object[]) => ({ type: 'record', name, namespace: 'shop', fields })
const id = { name: 'id', type: 'long' }
const json = async (...args: string[]) => JSON.parse((await run(...args, '-o', 'json')).out)

it('registers a file and the neighbouring files that it references once, and returns it as a file', async () => {
  save('avro/customer.avsc', record('Customer', { name: 'name', type: 'string' }))
  const order = save('avro/order.avsc', record('Order', id, { name: 'customer', type: 'Customer' }))
  const rows = [
    { subject: 'shop.Customer', version: 1, isNew: true },
    { subject: 'orders-value', version: 1, isNew: true },
  ]
  expect(await json('register', 'orders-value', order)).toMatchObject(rows)
  expect(await json('register', 'orders-value', order)).toMatchObject(rows.map((row) => ({ ...row, isNew: false })))
  expect(await json('list', '--prefix', 'orders')).toMatchObject([{ version: 1, references: ['shop.Customer:1'] }])
  const again = save('avro2/order.avsc', (await run('get', 'orders-value')).out)
  // The referenced file is missing, but its subject is registered.
  expect(await json('register', 'orders-value', again)).toMatchObject([{ version: 1, isNew: false }])
})

it('resolves .proto imports and JSON Schema references', async () => {
  save('proto/common/money.proto', 'syntax = "proto3"; message Money { int64 cents = 1; }')
  const pay = save(
    'proto/shop/pay.proto',
    'syntax = "proto3"; import "common/money.proto"; message Pay { Money m = 1; }',
  )
  expect(await json('register', 'pays-value', pay)).toMatchObject([{ subject: 'common/money.proto' }, { version: 1 }])
  save('json/address.json', { $id: 'https://example.com/address.json', type: 'string' })
  const person = save('json/person.json', {
    $id: 'https://example.com/person.json',
    properties: { home: { $ref: 'address.json' }, work: { $ref: 'https://example.com/address.json' } },
  })
  const found = await json('register', 'people-value', person)
  expect(found.at(-1)).toMatchObject({ subject: 'people-value', schemaType: 'JSON' })
})

it('reports what an incompatible schema breaks, for whom, and how to fix it, and exits with 1', async () => {
  const first = save('1/orders.avsc', record('Order', id, { name: 'note', type: 'string' }))
  await run('register', 'checked-value', first)
  const total = { name: 'total', type: 'double' }
  const next = save('2/orders.avsc', record('Order', id, total))
  const rejected = await run('check', 'checked-value', next)
  expect(rejected).toMatchObject({ code: 1, err: '' })
  expect(rejected.out).toBe(
    `checked-value: ${next} breaks what BACKWARD promises
  consumers with the new schema cannot read the records of version 1:
    /fields/1 (total): data of record shop.Order have no field total, and it has no default; give it one (READER_FIELD_MISSING_DEFAULT_VALUE)
`,
  )
  const allowed = save('3/orders.avsc', record('Order', id, { ...total, default: 0 }))
  const fine = await run('check', 'checked-value', allowed)
  expect(fine.code).toBe(0)
  expect(fine.out).toContain('may follow version 1 (BACKWARD); upgrade consumers before producers:\n')
  expect(fine.out).toContain('consumers with version 1 cannot read new records:\n')
  expect((await run('check', 'checked-value', allowed, '--level', 'FULL')).code).toBe(1)
  // The checks registered nothing.
  expect(await json('list', 'checked-value')).toHaveLength(1)
  const register = await run('register', 'checked-value', next)
  expect(register).toMatchObject({ code: 1, err: expect.stringContaining('ottla schema check checked-value') })
})

it('checks and registers a directory, including the files that reference a changed file', async () => {
  save('all/customer.avsc', record('Buyer', { name: 'name', type: 'string' }))
  save('all/sales-value.avsc', record('Sale', id, { name: 'buyer', type: 'Buyer' }))
  const folderOf = (name: string) => ['--folder', join(folder, name)]
  expect((await run('check', ...folderOf('all'))).out).toContain('would be the first version\n')
  expect(await json('register', ...folderOf('all'))).toMatchObject([
    { subject: 'shop.Buyer' },
    { subject: 'sales-value' },
  ])
  save('changed/customer.avsc', record('Buyer', { name: 'email', type: 'string' }))
  save('changed/sales-value.avsc', record('Sale', id, { name: 'buyer', type: 'Buyer' }))
  const verdicts = await json('check', ...folderOf('changed'))
  expect(verdicts).toMatchObject([
    { subject: 'shop.Buyer', isCompatible: false },
    { subject: 'sales-value', isCompatible: false, problems: [{ path: '/fields/1/type/fields/0' }] },
  ])
})

it('checks a referenced file under its own subject too, and names the files that it skips', async () => {
  const args = ['--folder', join(folder, 'own')]
  save('own/clients-value.avsc', record('Client', id))
  await run('register', ...args)
  save('own/clients-value.avsc', record('Client', { ...id, type: 'string' }))
  save('own/visits-value.avsc', record('Visit', { name: 'client', type: 'Client' }))
  const skipped = [save('own/old/visits-value.avsc', record('Visit')), save('own/settings.json', { port: 1 })]
  const { code, out, err } = await run('check', ...args)
  expect([code, out]).toEqual([1, expect.stringMatching(/^clients-value: .* breaks/m)])
  expect(err).toBe(`skipped ${skipped[0]}, which is in a subdirectory\nskipped ${skipped[1]}, which is not a schema\n`)
})

it("keeps two teams' common.json apart, and leaves the subject of a registered reference as it is", async () => {
  const subjectsOf = async (team: string, type: string, ...more: string[]) => {
    save(`${team}/common.json`, { type })
    const rows = await json(
      'register',
      `${team}-value`,
      save(`${team}/event.json`, { items: { $ref: 'common.json' } }),
      ...more,
    )
    return rows.map(({ subject }: { subject: string }) => subject)
  }
  expect(await subjectsOf('red', 'string')).toEqual(['red-value/common.json', 'red-value'])
  expect(await subjectsOf('blue', 'integer')).toEqual(['blue-value/common.json', 'blue-value'])
  await run('register', 'common.json', save('green/common.json', { type: 'integer' }))
  await subjectsOf('green', 'integer', '--reference', 'common.json=common.json')
  expect(await subjectsOf('green', 'number')).toEqual(['common.json', 'green-value'])
})

it.each([
  ['lib/unit.json', { type: 'string' }, 'b.json', { items: { $ref: 'file://unit.json' } }],
  [
    'lib/geo/point.proto',
    'syntax = "proto3"; message Point {}',
    'a.proto',
    'syntax = "proto3"; import "geo/point.proto"; message A { Point p = 1; }',
  ],
  ['lib/geo/point.avsc', record('Point'), 'a.avsc', record('A', { name: 'p', type: 'Point' })],
  ['lib/geo/p.json', { $id: 'https://example.com/point' }, 'a.json', { items: { $ref: 'https://example.com/point' } }],
])('finds %s in an include path', async (path, used, name, schema) => {
  save(path, used)
  const args = ['register', `${name}-value`, save(`app/${name}`, schema)]
  expect(await run(...args)).toMatchObject({ code: 1, err: expect.stringContaining('--include') })
  expect(await json(...args, '--include', join(folder, 'lib'))).toHaveLength(2)
})

it('decodes Protobuf without a schema id, given a file or a subject', async () => {
  const file = save('bare/reading.proto', 'syntax = "proto3"; message Other {} message Reading { int32 celsius = 1; }')
  await run('register', 'reading.proto', file)
  await client.produce('bare', [{ value: Buffer.of(8, 21) }])
  const consume = ['consume', '-b', kafka.bootstrap, 'bare', '--from', 'earliest', '-e', '--value-message', 'Reading']
  for (const schema of [file, 'reading.proto'])
    expect((await ottla(...consume, '--value-schema', schema)).out).toBe('{"celsius":21}\n')
  expect(await ottla(...consume)).toMatchObject({ code: 2, err: '--value-message needs --value-schema' })
})

it('generates no TypeScript for an invalid type', async () => {
  const file = save('bad/type.json', { properties: { a: { type: 'int' } } })
  expect(await run('types', file)).toMatchObject({
    code: 1,
    out: '',
    err: expect.stringContaining('"int" is not a type'),
  })
})

it('shows what changed between files, and between versions', async () => {
  const one = save('d/one.proto', 'syntax = "proto3"; message A { int32 a = 1; }')
  const other = save('d/two.proto', 'syntax = "proto3"; message A { string a = 1; }')
  const { out } = await run('diff', one, other)
  expect(out).toContain('\n-  int32 a = 1;\n+  string a = 1;\n')
  expect(out).toContain(`consumers with the new schema cannot read the records of ${one}:`)
  await run('register', 'diff-value', one)
  expect((await run('diff', 'diff-value:1', one)).out).toBe(`diff-value:1 and ${one} are the same schema\n`)
})

it('prints or writes the types of a directory and of subjects as one module', async () => {
  save('t/a/customer.avsc', record('Customer', { name: 'name', type: 'string' }))
  save('t/a/order.avsc', record('Order', id, { name: 'customer', type: 'Customer' }))
  await run('register', 'typed-value', save('typed.json', { type: 'object', properties: { a: { type: 'string' } } }))
  const { out } = await run('types', join(folder, 't'), 'typed-value', '--longs', 'bigint')
  expect(out).toContain('export interface Customer {\n  name: string\n}')
  expect(out).toContain('export interface Order {\n  id: bigint\n  customer: Customer\n}')
  expect(out).toContain('export interface TypedValue {\n  a?: string\n}')
  const file = join(folder, 'new-directory/types.ts')
  await run('types', join(folder, 't'), 'typed-value', '--longs', 'bigint', '--out', file)
  expect(readFileSync(file, 'utf8')).toBe(out)
  expect((await run('types', 'nowhere')).err).toBe('nowhere is neither a file nor a schema of the registry')
})

it('produces and consumes records with schemas, returning identical JSON', async () => {
  const order = save('p/order.avsc', record('Order', id, { name: 'note', type: ['null', 'string'], default: null }))
  const pay = save('p/pay.proto', 'syntax = "proto3"; message Pay { int64 the_cents = 1; repeated string to = 2; }')
  const person = '{"type":"object","properties":{"age":{"type":"integer"}}}'
  const samples = [
    [order, '{"id":9223372036854775807,"note":{"string":"ä"}}'],
    [pay, '{"theCents":"5","to":["a"]}'],
    [person, '{"age":9007199254740993}'],
  ] as const
  for (const [index, [schema, text]] of samples.entries()) {
    const topic = ['-b', kafka.bootstrap, `records${index}`]
    const lines = save('lines', `k:${text}\n`)
    const schemas = ['--value-schema', schema, '--key-schema', '"string"', '--key-separator', ':']
    expect((await ottla('produce', ...topic, '-f', lines, ...schemas)).err).toContain('1 record written')
    const all = ['consume', ...topic, '--from', 'earliest', '-e']
    expect((await ottla(...all)).out).toBe(`${text}\n`)
    const whole = (await ottla(...all, '-o', 'json')).out
    expect(whole).toContain(`"key":"k","value":${text},"headers":[]}`)
    // produce accepts the output of consume.
    const again = ['--format', 'json', '--key-schema', `records${index}-key`, '--value-schema', `records${index}-value`]
    await ottla('produce', ...topic, '-f', save('lines', whole), ...again)
    expect((await ottla(...all)).out).toBe(`${text}\n${text}\n`)
  }
})

it('prints readable Avro on request, and always filters on the readable form', async () => {
  const schema = record(
    'Payment',
    { name: 'amount', type: { type: 'bytes', logicalType: 'decimal', precision: 9, scale: 2 } },
    { name: 'at', type: ['null', { type: 'long', logicalType: 'timestamp-millis' }] },
  )
  const readable = '{"amount":249.30,"at":"2023-11-14T22:13:20.000Z"}\n'
  const topic = ['-b', kafka.bootstrap, 'payments']
  const [file, lines] = [save('payment.avsc', schema), save('lines', `{"amount":9.99,"at":null}\n${readable}`)]
  await ottla('produce', ...topic, '-f', lines, '--value-schema', file)
  const find = ['consume', ...topic, '-e', '--filter', 'value.amount > 100 && value.at.long == 1700000000000']
  expect((await ottla(...find)).out).toBe('{"amount":"ab","at":{"long":1700000000000}}\n')
  expect((await ottla(...find, '--readable')).out).toBe(readable)
  for (const search of [
    ['--grep', '249.30'],
    ['--grep', '1700000000000'],
    ['--filter', `valueText.includes('{"long":17')`],
  ]) {
    expect((await ottla('consume', ...topic, '-e', ...search)).out).toContain('"amount":"ab"')
    expect((await ottla('consume', ...topic, '-e', ...search, '--readable')).out).toBe(readable)
  }
  expect((await run('types', file, '--logical-types')).out).toContain('amount: string\n  at: null | Date')
})

it('writes the Protobuf message type that --value-message names', async () => {
  const topic = ['-b', kafka.bootstrap, 'events']
  const proto =
    'syntax = "proto3"; package shop; message Created { int64 id = 1; } message Cancelled { string why = 1; }'
  const produce = ['produce', ...topic, '--value', '{"why":"late"}']
  const withSchema = [...produce, '--value-schema', save('e/events.proto', proto)]
  expect((await ottla(...withSchema, '--value-message', 'Cancelled')).err).toContain('1 record written')
  expect((await ottla('consume', ...topic, '--from', 'earliest', '-e')).out).toBe('{"why":"late"}\n')
  expect(await ottla(...withSchema, '--value-message', 'Paid')).toMatchObject({
    code: 2,
    err: '--value-message: the schema has no message Paid; it has shop.Created, shop.Cancelled',
  })
  expect(await ottla(...produce, '--key-message', 'Created')).toMatchObject({
    code: 2,
    err: '--key-message needs --key-schema',
  })
})

it('suggests --registry on a terminal when values appear to have schemas', async () => {
  await client.produce('binary', [{ value: Buffer.from([0, 0, 0, 0, 1, 2]) }, { value: Buffer.alloc(8) }])
  const told: string[] = []
  const out = vi.spyOn(process.stdout, 'write').mockReturnValue(true)
  const err = vi.spyOn(process.stderr, 'write').mockImplementation((text) => told.push(String(text)) > 0)
  const { isTTY } = process.stdout
  process.stdout.isTTY = true
  await program().parseAsync(['consume', 'binary', '-b', kafka.bootstrap, '--from', 'earliest', '-e'], { from: 'user' })
  process.stdout.isTTY = isTTY
  out.mockRestore()
  err.mockRestore()
  expect(told).toEqual(['these values seem to have schemas: --registry http://HOST:8081 prints them as JSON\n'])
})

it('reports the line that does not match its schema, and prints values without a schema unchanged', async () => {
  const topic = ['-b', kafka.bootstrap, 'mixed']
  const order = save('m/order.avsc', record('Order', id))
  const lines = save('lines', '{"id":1}\n\n{"id":"x"}\n')
  const rejected = await ottla('produce', ...topic, '-f', lines, '--value-schema', order)
  expect(rejected).toMatchObject({
    code: 2,
    err: 'line 3: the value does not fit its schema: /id: "x" is not a value of type long',
  })
  await ottla('produce', ...topic, '-f', save('lines', 'plain\n'))
  await client.produce('mixed', [{ value: Buffer.from([0, 0, 0, 0, 1, 255]) }, { value: Buffer.from('\0\0\0\x7f\0x') }])
  const { out, err } = await ottla('consume', ...topic, '--from', 'earliest', '-e')
  expect(out).toBe('{"id":1}\nplain\n\0\0\0\0\x01\ufffd\n\0\0\0\x7f\0x\n')
  expect(err).toContain('mixed-0: the value at 2 does not match its schema and is printed undecoded: ')
})

it('deletes one version or all versions, permanently with --permanent', async () => {
  await run('register', 'gone-value', save('gone.avsc', '"int"'))
  await run('register', 'gone-value', save('gone.avsc', '"long"'))
  expect((await run('delete', 'gone-value:1')).err).toBe('deleted version 1 of gone-value\n')
  expect(await json('list', 'gone-value')).toMatchObject([{ version: 2 }])
  expect((await run('delete', 'gone-value', '--permanent')).err).toBe('deleted gone-value permanently\n')
  expect((await run('delete', 'gone-value', '--if-exists')).err).toBe('gone-value does not exist\n')
  expect((await run('get', 'gone-value')).code).toBe(1)
})

it('reports a bad file, bad credentials and a bad address', async () => {
  const { err } = await run('register', 'bad-value', save('bad.avsc', '{\n  "type": record\n}'))
  expect(err).toContain("bad.avsc: line 2, column 11: 'record' is not JSON")
  const lost = await run('register', 'bad-value', save('lost/a.avsc', record('A', { name: 'b', type: 'Nowhere' })))
  expect(lost.err).toContain('refers to shop.Nowhere, which is neither in a neighbouring file nor a subject')
  expect((await run('get', 'bad-value')).err).toBe(
    "Subject 'bad-value' not found. (40401); ottla schema list shows the existing subjects",
  )
  const int = save('int.avsc', '"int"')
  expect((await run('register', int)).err).toContain(`such as orders-value ${int}, for the values of the topic orders`)
  const odd = await run('register', 'odd', int)
  expect(odd.err).toBe('the values of a topic named odd use the subject odd-value, not odd\n')
  const stranger = await run('list', '--registry', url)
  expect(stranger).toMatchObject({ code: 1, err: expect.stringContaining('basic.auth.user.info=name:password') })
  const silent = createServer((socket) => socket.destroy())
  const port = await listenLocally(silent)
  expect(await run('list', '--registry', `http://127.0.0.1:${port}`)).toMatchObject({ code: 3 })
  silent.close()
  expect(await run('list', '--registry', 'localhost')).toMatchObject({ code: 2 })
  const config = save('client.properties', `schema.registry.url=${url}\nbasic.auth.user.info=ann:secret\nacks=all\n`)
  expect((await run('list', '--registry', url, '--command-config', config)).code).toBe(0)
})
