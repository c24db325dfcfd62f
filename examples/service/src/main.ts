import { connect } from '@ottla/client'
import pg from 'pg'
import { saveOrders } from './service.ts'

const { OTTLA_BOOTSTRAP_SERVER = '127.0.0.1:9092', DATABASE_URL, BIND = '127.0.0.1', PORT = '9464' } = process.env
const INSERT = `
  INSERT INTO orders (id, customer, cents, placed)
  SELECT id, customer, cents, placed FROM json_populate_recordset(NULL::orders, $1)
  ON CONFLICT (id) DO NOTHING`

const database = new pg.Pool({ connectionString: DATABASE_URL, connectionTimeoutMillis: 10_000, query_timeout: 30_000 })
database.on('error', (error) => console.warn('lost an idle database connection:', error.message))

const client = await connect({
  bootstrapServers: OTTLA_BOOTSTRAP_SERVER,
  defaults: 'safe-v2',
  prometheus: { host: BIND, port: Number(PORT) },
})
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => client.close())

await saveOrders(client, (orders) => database.query(INSERT, [JSON.stringify(orders)]))
await database.end()
