/**
 * Runs one connector task without a worker, or the minimal equivalent code with the underlying library. Prints rows per
 * CPU second.
 *
 * ```
 * node connectors.mjs ottla|bare csv|s3 ROWS
 * ```
 */
import { once } from 'node:events'
import { createReadStream, mkdirSync, mkdtempSync, rmSync, utimesSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { createRequire } from 'node:module'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'

const [make, work, count] = process.argv.slice(2)
const rows = Number(count)
const own = createRequire(join(import.meta.dirname, '../../../packages/connectors/package.json'))
const load = (name) => import(pathToFileURL(own.resolve(name)))
const { sinkContext, sourceContext } = await load('@ottla/connect')
const { csvFolderSource, s3Sink } = await load('@ottla/connectors')

const BATCH = 500
const FLUSH = 50_000
const rowOf = (id) => ({ id, customer: `customer ${id % 997}`, city: 'Köln', total: id / 4, note: 'x'.repeat(50) })

async function csv() {
  const folder = mkdtempSync(join(tmpdir(), 'bench-csv-'))
  process.once('exit', () => rmSync(folder, { recursive: true }))
  const path = join(folder, 'rows.csv')
  const lines = Array.from({ length: rows }, (_, id) => Object.values(rowOf(id)))
  writeFileSync(path, [Object.keys(rowOf(0)), ...lines].join('\n'))
  utimesSync(path, 1, 1)
  mkdirSync(join(folder, 'bad'))
  if (make === 'bare') {
    const { parse } = await load('csv-parse')
    return () =>
      once(
        createReadStream(path)
          .pipe(parse({ columns: true }))
          .resume(),
        'end',
      )
  }
  const properties = {
    topic: 'rows',
    'input.path': folder,
    'error.path': join(folder, 'bad'),
    'input.file.pattern': '.*csv',
    'cleanup.policy': 'NONE',
    'csv.first.row.as.header': 'true',
    'schema.generation.enabled': 'true',
  }
  const task = await csvFolderSource.startTask(properties, sourceContext({ properties }))
  return async () => {
    for (let read = 0; read < rows;) read += (await task.poll()).length
  }
}

/** Uploads to a fake S3 server that discards the data. */
async function s3() {
  const store = createServer((request, response) => request.resume().on('end', () => response.end()))
  await once(store.listen(0, '127.0.0.1'), 'listening')
  const endpoint = `http://127.0.0.1:${store.address().port}`
  const credentials = { accessKeyId: 'bench', secretAccessKey: 'bench' }
  if (make === 'bare') {
    const { S3Client, PutObjectCommand } = own('@aws-sdk/client-s3')
    const client = new S3Client({
      endpoint,
      credentials,
      region: 'local',
      forcePathStyle: true,
      defaultsMode: 'standard',
    })
    return async () => {
      for (let first = 0; first < rows; first += FLUSH) {
        const Body = Array.from({ length: FLUSH }, (_, index) => JSON.stringify(rowOf(first + index))).join('\n')
        await client.send(new PutObjectCommand({ Bucket: 'bench', Key: String(first), Body }))
      }
    }
  }
  const properties = {
    'store.url': endpoint,
    'aws.access.key.id': credentials.accessKeyId,
    'aws.secret.access.key': credentials.secretAccessKey,
    's3.bucket.name': 'bench',
    'format.class': 'io.confluent.connect.s3.format.json.JsonFormat',
    'flush.size': String(FLUSH),
  }
  const task = await s3Sink.startTask(properties, sinkContext({ properties }))
  const recordOf = (id) => ({
    topic: 'rows',
    partition: 0,
    originalTopic: 'rows',
    originalPartition: 0,
    originalOffset: id,
    valueSchema: null,
    value: rowOf(id),
  })
  return async () => {
    for (let first = 0; first < rows; first += BATCH)
      await task.put(Array.from({ length: BATCH }, (_, index) => recordOf(first + index)))
  }
}

const run = await { csv, s3 }[work]()
const before = process.cpuUsage()
await run()
const { user, system } = process.cpuUsage(before)
console.log(rows / ((user + system) / 1e6))
process.exit(0)
