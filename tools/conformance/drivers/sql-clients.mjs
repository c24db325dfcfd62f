/** Checks a SQL server with npm's ksqldb-client. The arguments are the server's URL and the client's installation folder. */
import assert from 'node:assert/strict'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'

const [url, folder] = process.argv.slice(2)
const KsqldbClient = createRequire(join(folder, 'package.json'))('ksqldb-client')
const client = new KsqldbClient({ host: 'http://127.0.0.1', port: Number(new URL(url).port) })
const ROWS = Array.from({ length: 50 }, (_, index) => ({ WORD: `w${index % 5}`, N: index }))

async function check(name, run) {
  await run()
  console.log(`ok  ksqldb-client: ${name}`)
}

await client.connect()
await check('statements with variables', async () => {
  const create = `CREATE STREAM \${name} (word STRING KEY, n INT) WITH (KAFKA_TOPIC='words', VALUE_FORMAT='JSON', PARTITIONS=1);`
  assert.equal((await client.executeStatement(create, { sessionVariables: { name: 'words' } })).status, 200)
  await client.executeStatement('CREATE TABLE word_counts AS SELECT word, COUNT(*) AS n FROM words GROUP BY word;')
})
await check('listings and descriptions', async () => {
  assert.match(JSON.stringify(await client.listStreams()), /"WORDS"/)
  assert.match(JSON.stringify(await client.listTables()), /"WORD_COUNTS"/)
  assert.match(JSON.stringify(await client.listTopics()), /"words"/)
  assert.match(JSON.stringify(await client.listQueries()), /CTAS_WORD_COUNTS/)
  assert.match(JSON.stringify(await client.describeSource('words')), /"WORD"/)
})
await check('inserts', async () => {
  for (const row of ROWS) assert.equal((await client.insertInto('words', row)).error, undefined)
})
await check('a pull query', async () => {
  const lookUp = async () => (await client.query("SELECT * FROM word_counts WHERE word = 'w4';")).data.rows
  while ((await lookUp())[0]?.N !== 10) await delay(100)
})
await check('a push query with a backlog, and its termination', async () => {
  const rows = []
  const onData = ({ metadata, rows: more = [] }) => {
    if (rows.push(...more) === ROWS.length) void client.terminatePushQuery(metadata.queryId)
  }
  const { status } = await client.streamQuery('SELECT * FROM words STARTING AT OFFSET 0 EMIT CHANGES;', onData)
  assert.deepEqual([status, rows], [200, ROWS])
})
await check('an error', async () => {
  const { status, error } = await client.query('SELECT * FROM nothing;')
  assert.deepEqual([status, error.error_code], [400, 40001])
})
await client.disconnect()
