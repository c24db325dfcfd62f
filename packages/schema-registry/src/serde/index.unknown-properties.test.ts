import { avro, protobuf } from '@ottla/serdes'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { createMemoryRegistry } from '../memory/index.ts'

const context = { topic: 'orders', part: 'value' } as const
const line = { type: 'record', name: 'Line', fields: [{ name: 'sku', type: 'string', default: '' }] }
const order = { type: 'record', name: 'Order', fields: [{ name: 'lines', type: { type: 'array', items: line } }] }
const proto = 'syntax = "proto3"; message Order { repeated Line lines = 1; } message Line { string sku = 1; }'

describe.each([
  ['Avro', (options: object) => avro({ registry: createMemoryRegistry(), schema: order, ...options }), {}, {}],
  [
    'Protobuf',
    (options: object) => protobuf<object>({ registry: createMemoryRegistry(), schema: proto, ...options }),
    { $typeName: 'Order' },
    { $typeName: 'Line' },
  ],
])('%s', (_name, create, outer, inner) => {
  const writeAll = async (options: object, ...lines: object[]) => {
    const serde = create(options)
    for (const one of lines) await serde.serialize({ ...outer, lines: [{ ...inner, sku: 'a', ...one }] }, context, [])
  }

  it('warns once of a property that it drops', async () => {
    const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {})
    onTestFinished(() => warn.mockRestore())
    await writeAll({ unknownProperties: 'ignore' }, { size: 1 })
    await writeAll({}, {}, { note: undefined }, { count: 2 }, { count: 3 })
    expect(warn.mock.calls.map(([message]) => message)).toEqual([expect.stringContaining('Line has no field count')])
  })

  it('rejects it on request', async () => {
    await expect(writeAll({ unknownProperties: 'reject' }, {}, { count: 2 })).rejects.toThrow('Line has no field count')
  })
})
