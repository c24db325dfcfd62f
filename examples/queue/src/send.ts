import { connect } from '@ottla/client'
import { reports } from './schema.ts'

const client = await connect({
  bootstrapServers: process.env.OTTLA_BOOTSTRAP_SERVER ?? '127.0.0.1:9092',
  defaults: 'safe-v2',
})
const producer = client.producer()
await producer.send(reports, { value: { id: 'usual', month: '2026-01' } })
await producer.send(reports, { value: { id: 'urgent', month: '2026-02' } }, { priority: 5 })
await producer.send(reports, { value: { id: 'later', month: '2026-03' } }, { delayMs: 5000 })
await client.close()
