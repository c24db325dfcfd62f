import { spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fromJson, type JsonValue, toBinary } from '@bufbuild/protobuf'
import { SeededRandom } from '@ottla/platform/simulated'
import { expect, it, onTestFinished } from 'vitest'
import { compileAvroDecoder } from '../avro/codec/index.ts'
import { parseAvro } from '../avro/parser.ts'
import { randomSchema } from '../avro/testing/random-schema.ts'
import { randomValue } from '../avro/testing/random-value.ts'
import { ProtobufSchema } from '../protobuf/protobuf-schema.ts'
import { idiomaticReader } from '../protobuf-values/message-reader.ts'
import { compileJsonSchema } from '../serde/json-check.ts'
import { TypeScriptTypes } from './typescript-types.ts'

const TEXTS = [
  "the vendor's number",
  '1) first',
  'a { b',
  '*/ |',
  '/*',
  "'[key: string]'",
  'm²',
  'two\nlines\\',
  'sku',
  'new',
]

/** Returns a schema and a value that is usually valid for it. */
function drawJson(random: SeededRandom, definitions: Record<string, object>, depth: number): [object, unknown] {
  const [text, name] = random.shuffled(TEXTS) as [string, string]
  const notes = { description: random.pick(TEXTS), title: random.pick(TEXTS) }
  let choices: [object, unknown][] = [
    [{ type: 'string' }, text],
    [{ type: ['integer', 'boolean'] }, -3],
    [{ enum: [text, 1, null] }, text],
    [{ const: { [name]: [text] } }, { [name]: [text] }],
  ]
  if (depth > 0) {
    const [[one, value], [other]] = [drawJson(random, definitions, depth - 1), drawJson(random, definitions, depth - 1)]
    const object = { type: 'object', properties: { [name]: one, [text]: other } }
    const id = `d${Object.keys(definitions).length}`
    definitions[id] = one
    choices = [
      [
        { ...object, required: [name], additionalProperties: random.pick([undefined, false, other]) },
        { [name]: value },
      ],
      [{ ...object, anyOf: [{ required: [name] }, { required: [text] }] }, { [name]: value }],
      [{ allOf: [object, { properties: { more: one } }] }, { [name]: value, more: value }],
      [{ type: 'object', additionalProperties: one }, { [name]: value }],
      [{ type: 'array', items: one, prefixItems: [other] }, [value]],
      [{ type: 'array', items: [one, other], minItems: random.integer(2) }, [value]],
      [{ [random.pick(['anyOf', 'oneOf'])]: random.shuffled([one, other]) }, value],
      [{ $ref: `#/definitions/${id}` }, value],
    ]
  }
  const [schema, value] = random.pick(choices)
  const nullable = 'type' in schema && random.chance(0.3)
  return [{ ...notes, ...schema, nullable }, nullable && random.chance(0.5) ? null : value]
}

const cases = {
  async JSON(random: SeededRandom) {
    const definitions = {}
    const [root, value] = drawJson(random, definitions, 3)
    const text = JSON.stringify({ ...root, definitions })
    const { problemOf } = await compileJsonSchema({ schemaType: 'JSON', schema: text }, undefined as never)
    return { text, values: problemOf(value) === undefined ? [value] : [] }
  },
  async AVRO(random: SeededRandom) {
    const text = randomSchema(random)
    const type = parseAvro(text)
    return { text, values: [compileAvroDecoder(type, { longs: 'bigint' })(randomValue(type, random).plain)] }
  },
  async PROTOBUF(random: SeededRandom) {
    const [message, choice] = random.shuffled(['Line', 'Object', 'Uint8Array', 'keyof', 'class', 'readonly'])
    const known = {
      Timestamp: '2026-01-01T00:00:00Z',
      Int64Value: '5',
      Struct: { a: [1] },
      Value: { a: null },
      ListValue: [1],
    }
    const types: [string, JsonValue][] = [
      ...Object.entries({ string: 'a', bytes: 'YQ==', sint64: '-7', double: 1.5, bool: true, Root: {} }),
      ...Object.entries(known).map(([name, value]): [string, JsonValue] => [`google.protobuf.${name}`, value]),
      [message!, { count: 1 }],
      [choice!, 'PAID'],
    ]
    const syntax = random.pick(['proto2', 'proto3'])
    const json: Record<string, JsonValue> = {}
    const fields = ['order_id', 'constructor', 'to_string', 'case', '_1st'].map((name, index) => {
      const [type, value] = random.pick(types)
      const end = `${name} = ${index + 1}${type === 'sint64' && random.chance(0.5) ? ' [jstype = JS_STRING]' : ''};`
      const [field, given] = random.pick<[string, JsonValue]>([
        [`${syntax === 'proto2' || random.chance(0.5) ? 'optional' : ''} ${type} ${end}`, value],
        [`repeated ${type} ${end}`, [value]],
        [`map<int64, ${type}> ${name} = ${index + 1};`, { 1: value }],
        [`oneof choice_${index} { ${type} ${end} }`, value],
      ])
      if (random.chance(0.8)) json[name] = given
      return field
    })
    const imports = ['timestamp', 'wrappers', 'struct'].map((name) => `import "google/protobuf/${name}.proto";`)
    const text = `syntax = "${syntax}"; ${imports.join(' ')} message Root { ${fields.join(' ')} }
      message ${message} { optional int32 count = 1; } enum ${choice} { OPEN = 0; PAID = 1; }`
    const root = ProtobufSchema.parse(text, []).descriptor().messages[0]!
    return { text, values: [idiomaticReader.read(root, toBinary(root, fromJson(root, json)))] }
  },
}

function toSource(value: unknown): string {
  if (typeof value === 'bigint') return `${value}n`
  // TypeScript widens a literal under a map key such as `constructor`.
  if (typeof value === 'string') return `${JSON.stringify(value)} as const`
  if (typeof value !== 'object' || value === null) return String(value)
  if (value instanceof Uint8Array) return Buffer.isBuffer(value) ? 'Buffer.of()' : 'Uint8Array.of()'
  if (Array.isArray(value)) return `[${value.map(toSource)}]`
  return `{${Object.entries(value).map(([name, member]) => `${JSON.stringify(name)}: ${toSource(member)}`)}}`
}

it.each(['JSON', 'AVRO', 'PROTOBUF'] as const)(
  'accepts the values of random %s schemas',
  { tags: 'slow' },
  async (schemaType) => {
    const cwd = mkdtempSync(join(tmpdir(), 'ottla-types-'))
    onTestFinished(() => rmSync(cwd, { recursive: true }))
    const files: string[] = []
    for (let seed = 0; seed < 150; seed++) {
      const { text, values } = await cases[schemaType](new SeededRandom(seed))
      if (values.length === 0) continue
      const types = new TypeScriptTypes({ longs: 'bigint' })
      const name = types.add({ schemaType, text, name: 'orders-value' })
      files.push(`seed${seed}.ts`)
      writeFileSync(join(cwd, files.at(-1)!), `${types}export const values: ${name}[] = ${toSource(values)}\n`)
    }
    const modules = join(import.meta.dirname, '../../../../node_modules')
    const options = '--ignoreConfig --noEmit --strict --skipLibCheck --lib es2022 --types node --typeRoots'.split(' ')
    const args = [join(modules, 'typescript/bin/tsc'), ...options, join(modules, '@types'), ...files]
    const { status, stdout } = spawnSync(process.execPath, args, { cwd, encoding: 'utf8' })
    expect([stdout, status]).toEqual(['', 0])
    expect(files.length).toBeGreaterThan(100)
  },
)
