import { expect, it } from 'vitest'
import { encodeMetrics } from './otlp.ts'

it('encodes gauges and sums as OpenTelemetry expects', () => {
  const attributes = { node_id: 'node-1' }
  const points = [
    { name: 'a.total', value: 300, attributes, isSum: true },
    { name: 'a.avg', value: 0.5, attributes: {}, isSum: false },
  ]
  const resource = { attributes: { group_id: 'billing', client_rack: undefined }, points }
  const bytes = encodeMetrics([resource], { sinceMs: 1, atMs: 1_700_000_000_000, isDelta: true })
  // OpenTelemetry's generated Java classes decode these bytes as a delta sum of 300 and a gauge of 0.5.
  expect(Buffer.from(bytes).toString('hex')).toBe(
    '0a7d0a170a150a0867726f75705f696412090a0762696c6c696e67126212410a07612e746f74616c3a360a301140420f00000000001900002a36fe9c9717210000000000c072403a130a076e6f64655f696412080a066e6f64652d3110011801121d0a05612e6176672a140a121900002a36fe9c971721000000000000e03f',
  )
})
