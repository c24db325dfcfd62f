import assert from 'node:assert/strict'
import { until } from '../cluster/topic.ts'

/** The host of each companion service. */
export type CompanionHosts = Readonly<Record<'schema-registry' | 'connect' | 'rest-proxy' | 'console', string>>

const AVRO = 'application/vnd.kafka.avro.v2+json'
const SCHEMA = JSON.stringify({ type: 'record', name: 'Order', fields: [{ name: 'id', type: 'long' }] })

/**
 * Sends each companion service a request that needs the brokers. `login` is `user:password` if the brokers use SASL.
 */
export async function useCompanions(hosts: CompanionHosts, login?: string): Promise<void> {
  const call = async (url: string, body?: object, headers: Record<string, string> = {}) => {
    const post = body && { method: 'POST', body: JSON.stringify(body) }
    const response = await fetch(url, { ...post, headers: { 'content-type': 'application/json', ...headers } })
    const text = await response.text()
    assert.ok(response.ok, `${url} returned ${response.status}: ${text}`)
    return text
  }
  const proxy = `http://${hosts['rest-proxy']}:8082`
  const caller = login === undefined ? {} : { authorization: `Basic ${btoa(login)}` }

  const records = { value_schema: SCHEMA, records: [{ value: { id: 7 } }] }
  const produced = await call(`${proxy}/topics/orders`, records, { ...caller, 'content-type': AVRO })
  assert.equal(JSON.parse(produced).offsets[0].offset, 0, produced)
  assert.deepEqual(JSON.parse(await call(`http://${hosts['schema-registry']}:8081/subjects`)), ['orders-value'])

  const config = { 'connector.class': 'FileStreamSource', file: '/etc/hosts', topic: 'lines' }
  await call(`http://${hosts.connect}:8083/connectors`, { name: 'lines', config })
  await until('the connector has written a record', async () => {
    const response = await fetch(`${proxy}/topics/lines/partitions/0/offsets`, { headers: caller })
    return ((await response.json()) as { end_offset?: number }).end_offset! > 0
  })

  assert.match(await call(`http://${hosts.console}:8080/`), /<title>/)
}
