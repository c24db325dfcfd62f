/** Driver for the share consumer of @ottla/client. It runs in its own process so that scenarios can kill it. */
import { connect, string } from '@ottla/client'
import { Refused, serve } from './driver.mjs'

const held = new Map()
let client
let consumer

const verbs = {
  async open({ topic, settings: { 'bootstrap.servers': bootstrapServers, ...settings } }) {
    client = await connect({ bootstrapServers })
    // The scenarios decide when a lock is renewed.
    consumer = client.shareConsumer({ ...settings, shareAutoRenew: false, topics: [topic], value: string() })
  },
  async poll({ timeout_ms: timeoutMs }) {
    const records = await consumer.poll({ timeoutMs })
    for (const record of records) held.set(`${record.partition} ${record.offset}`, record)
    return records.map(({ partition, offset, value, deliveryCount }) => ({ partition, offset, value, deliveryCount }))
  },
  acknowledge({ verdicts }) {
    for (const { partition, offset, type } of verdicts) held.get(`${partition} ${offset}`)[type]()
    return consumer.commit()
  },
  close: () => client.close(),
}

await serve({ version: 'of this workspace', cannot: {} }, verbs, (error) =>
  error?.recovery === undefined && error?.kind === undefined && error?.errorName === undefined
    ? error
    : new Refused(error.code ?? null, error.message),
)
