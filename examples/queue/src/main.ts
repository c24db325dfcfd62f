import { connect } from '@ottla/client'
import { reports } from './schema.ts'

const { OTTLA_BOOTSTRAP_SERVER = '127.0.0.1:9092', API_URL, API_TOKEN, BIND = '127.0.0.1', PORT = '9464' } = process.env
const client = await connect({
  bootstrapServers: OTTLA_BOOTSTRAP_SERVER,
  defaults: 'safe-v2',
  prometheus: { host: BIND, port: Number(PORT) },
})
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => client.close({ timeoutMs: 360_000 }))

await client.shareConsumer({ groupId: 'reports', topics: [reports] }).run({
  concurrency: 10,
  timeoutMs: 280_000,
  onFailure: 'retry',
  // A job can run twice, so the API must ignore an id that it has seen.
  async eachRecord({ value }, { signal }) {
    const headers = { authorization: `Bearer ${API_TOKEN}`, 'content-type': 'application/json' }
    const response = await fetch(`${API_URL}/reports`, { method: 'POST', headers, body: JSON.stringify(value), signal })
    const text = await response.text()
    if (!response.ok) throw Object.assign(new Error(`the API responded with ${response.status}: ${text}`), { response })
  },
})
