import { expect, it } from 'vitest'
import { TooManyTypesError } from '../schema.ts'
import { findIncompatibilities } from './compatibility.ts'
import { AvroParser } from './parser.ts'

function findings(reader: unknown, writer: unknown): string[] {
  const [read, written] = [reader, writer].map((schema) => new AvroParser().parse(JSON.stringify(schema)))
  return findIncompatibilities(read!, written!).map(({ kind, path }) => `${kind} ${path}`)
}

const order = (...fields: unknown[]) => ({ type: 'record', name: 'shop.Order', fields })
const colours = (symbols: string[], more = {}) => ({ type: 'enum', name: 'Colour', symbols, ...more })
const id = { name: 'id', type: 'long' }

it.each([
  ['a new field with a default', order(id, { name: 'note', type: 'string', default: '' }), order(id)],
  ['a field that is gone', order(), order(id)],
  ['a field under an alias', order({ name: 'number', aliases: ['id'], type: 'long' }), order(id)],
  ['int as long, float and double', ['long'], 'int'],
  ['text as bytes', 'bytes', 'string'],
  ['a branch more', ['null', 'string'], 'string'],
  ['a union that had one branch', 'string', ['string']],
  ['another namespace', { ...order(id), name: 'store.Order' }, order(id)],
  ['a symbol fewer with a default', colours(['RED'], { default: 'RED' }), colours(['RED', 'BLUE'])],
  ['a new enum field whose enum has a default', order({ name: 'c', type: colours(['A'], { default: 'A' }) }), order()],
  [
    'a list',
    order({ name: 'next', type: ['null', 'shop.Order'] }),
    order({ name: 'next', type: ['null', 'shop.Order'] }),
  ],
])('reads %s', (_name, reader, writer) => {
  expect(findings(reader, writer)).toEqual([])
})

it.each([
  [order(id), order(), 'READER_FIELD_MISSING_DEFAULT_VALUE /fields/0'],
  ['int', 'long', 'TYPE_MISMATCH /'],
  [['null', 'int'], ['null', 'string'], 'MISSING_UNION_BRANCH /1'],
  [colours(['RED']), colours(['RED', 'BLUE']), 'MISSING_ENUM_SYMBOLS /symbols'],
  [{ type: 'fixed', name: 'F', size: 4 }, { type: 'fixed', name: 'F', size: 8 }, 'FIXED_SIZE_MISMATCH /size'],
  [{ ...order(id), name: 'Bill' }, order(id), 'NAME_MISMATCH /name'],
  [{ type: 'map', values: 'int' }, { type: 'map', values: 'string' }, 'TYPE_MISMATCH /values'],
])('does not read %j from data of %j', (reader, writer, finding) => {
  expect(findings(reader, writer)).toEqual([finding])
})

it('reports all incompatibilities at once, with advice', () => {
  const reader = order({ name: 'id', type: 'int' }, { name: 'note', type: 'string' })
  const [first, second] = findIncompatibilities(
    new AvroParser().parse(JSON.stringify(reader)),
    new AvroParser().parse(JSON.stringify(order(id))),
  )
  expect(first?.text).toBe('long cannot be read as int; keep the type, or add a new field with a default')
  expect(second?.text).toBe('data of record shop.Order have no field note, and it has no default; give it one')
})

it('gives up on schemas that are too large or deep to compare', { tags: 'slow' }, () => {
  const many = (field: string, type: string) =>
    Array.from({ length: 600 }, (_, n) => ({ type: 'record', name: `n${n}.Order`, fields: [{ name: field, type }] }))
  expect(() => findings(many('a', 'int'), many('b', 'int'))).toThrow(TooManyTypesError)
  const deep = () => {
    const parser = new AvroParser()
    const chain = [order(), ...Array.from({ length: 5000 }, (_, n) => ({ ...order(), name: `R${n}` }))]
    const types = chain.map((type, n) => ({ ...type, fields: n < 2 ? [] : [{ name: 'in', type: `R${n - 2}` }] }))
    parser.parse(JSON.stringify(types))
    return parser.parse('"R4999"')
  }
  expect(() => findIncompatibilities(deep(), deep())).toThrow(TooManyTypesError)
})
