// @module-tag slow
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { connect, type Socket } from 'node:net'
import { Connection } from '@ottla/client/connection'
import { decodeResponse, encodeRequest } from '@ottla/protocol'
import { createTopicsApi, deleteTopicsApi, fetchApi, produceApi } from '@ottla/protocol/messages'
import { batches, RecordBatchBuilder } from '@ottla/protocol/record'
import { expect, it, onTestFinished, vi } from 'vitest'
import { startDiskBroker } from '../testing/disk-broker.ts'

const PARTITIONS = [0, 1]
/** The broker caches the last 8 MB of a log in memory, so the first of these batches are read from the file. */
const BATCH_COUNT = 50
const VALUE_BYTES = 250_000
const patiently = { timeout: 120_000 }

/** Writes to each partition, and retries while its log is not open yet. */
async function produce(admin: Connection, value: Uint8Array): Promise<void> {
  const builder = new RecordBatchBuilder({})
  builder.append(1_000, null, value)
  const records = builder.buildSync()
  for (const index of PARTITIONS) {
    const request = { acks: -1, timeoutMs: 120_000, topicData: [{ name: 't', partitionData: [{ index, records }] }] }
    await vi.waitUntil(async () => {
      const { responses } = await admin.send(produceApi, request, { versionMax: 12 })
      return responses[0]!.partitionResponses[0]!.errorCode === 0
    }, patiently)
  }
}

/** Starts a broker with a filled topic, and counts the bytes sent straight from files to sockets. */
async function filledBroker(settings: Record<string, string> = {}) {
  const { platform, broker, stop } = await startDiskBroker({ settings })
  onTestFinished(stop)
  const sent = { bytes: 0, rejections: 0 }
  const open = platform.disk.open.bind(platform.disk)
  platform.disk.open = async (path, mode) => {
    const file = await open(path, mode)
    const sendNow = file.sendNow!.bind(file)
    file.sendNow = (socket, position, sizeBytes) => {
      const count = sendNow(socket, position, sizeBytes)
      sent.bytes += count
      if (count < sizeBytes) sent.rejections += 1
      return count
    }
    return file
  }
  const { port } = broker.listeners[0]!
  const admin = await Connection.open({ ...platform, host: '127.0.0.1', port, clientId: 'test' })
  onTestFinished(() => admin.close())
  const topic = { name: 't', numPartitions: PARTITIONS.length, replicationFactor: 1 }
  await admin.send(createTopicsApi, { topics: [topic], timeoutMs: 30_000 })
  const values = Array.from({ length: BATCH_COUNT }, () => randomBytes(VALUE_BYTES))
  for (const value of values) await produce(admin, value)
  return { port, admin, values, sent }
}

/** Sends fetches of 8 MB, which exceed the socket buffers, without reading the responses. */
async function fetchWithoutReading(port: number, count: number): Promise<Socket> {
  const socket = connect(port, '127.0.0.1').pause()
  onTestFinished(() => void socket.destroy())
  await once(socket, 'connect')
  const partitions = PARTITIONS.map((partition) => ({ partition, fetchOffset: 0, partitionMaxBytes: 4_100_000 }))
  const request = { maxWaitMs: 0, minBytes: 1, maxBytes: 50_000_000, topics: [{ topic: 't', partitions }] }
  for (let correlationId = 0; correlationId < count; correlationId += 1) {
    socket.write(Buffer.concat(encodeRequest(fetchApi, 11, { correlationId, clientId: 'test' }, request)))
  }
  return socket.end()
}

async function readToEnd(socket: Socket): Promise<{ frames: Buffer[]; restBytes: number }> {
  const chunks: Buffer[] = []
  // The broker may reset a connection that it closes.
  socket.on('error', () => {})
  await new Promise((resolve) =>
    socket
      .on('data', (chunk: Buffer) => chunks.push(chunk))
      .on('close', resolve)
      .resume(),
  )
  const frames: Buffer[] = []
  let rest = Buffer.concat(chunks)
  while (rest.length >= 4 && rest.length >= 4 + rest.readInt32BE(0)) {
    frames.push(rest.subarray(4, 4 + rest.readInt32BE(0)))
    rest = rest.subarray(4 + rest.readInt32BE(0))
  }
  return { frames, restBytes: rest.length }
}

function expectFirstValues(frame: Buffer, values: readonly Buffer[]): void {
  const { partitions } = decodeResponse(fetchApi, 11, frame).responses[0]!
  expect(partitions).toHaveLength(PARTITIONS.length)
  for (const { records } of partitions) {
    const found = [...batches(records!)].map(
      (batch, index) => batch.isCrcValid() && Buffer.from(batch.batchBytes).includes(values[index]!),
    )
    expect(found).toEqual(Array(16).fill(true))
  }
}

const onLinux = it.skipIf(process.platform !== 'linux')

onLinux('sends records from the page cache, whole and in order, to a consumer that reads late', async () => {
  const { port, values, sent } = await filledBroker()
  const socket = await fetchWithoutReading(port, 3)
  await vi.waitUntil(() => sent.rejections > 0, patiently)
  const { frames } = await readToEnd(socket)
  expect(frames.map((frame) => frame.readInt32BE(0))).toEqual([0, 1, 2])
  for (const frame of frames) expectFirstValues(frame, values)
  expect(sent.bytes).toBeGreaterThan(12_000_000)
})

onLinux('closes the connection whose response lost its records, and serves the others', async () => {
  const { port, admin, sent } = await filledBroker()
  const socket = await fetchWithoutReading(port, 3)
  await vi.waitUntil(() => sent.rejections > 0, patiently)
  await admin.send(deleteTopicsApi, { topics: [{ name: 't' }], timeoutMs: 30_000 })
  // The old log is closed before a new log with the same name accepts records.
  const again = { topics: [{ name: 't', numPartitions: 2, replicationFactor: 1 }], timeoutMs: 30_000 }
  expect((await admin.send(createTopicsApi, again)).topics[0]!.errorCode).toBe(0)
  await produce(admin, Buffer.from('new'))
  const { frames, restBytes } = await readToEnd(socket)
  expect(frames.length).toBeLessThan(3)
  expect(restBytes).toBeGreaterThan(0)
})

onLinux.each([
  ['the limits of its partitions if it is sent from files', {}, 50_000_000, [28, 28]],
  ["the request's limit", {}, 10_100_000, [28, 12]],
  ["the broker's fetch.max.bytes", { 'fetch.max.bytes': '9100000' }, 50_000_000, [28, 8]],
  ['8 MiB if it is held in memory', { 'socket.sendfile.enable': 'false' }, 50_000_000, [28, 5]],
])('fills a response up to %s', async (_, settings, maxBytes, batchCounts) => {
  const { admin } = await filledBroker(settings)
  const partitions = PARTITIONS.map((partition) => ({ partition, fetchOffset: 0, partitionMaxBytes: 7_100_000 }))
  const { responses } = await admin.send(
    fetchApi,
    { maxBytes, topics: [{ topic: 't', partitions }] },
    { versionMax: 12 },
  )
  expect(responses[0]!.partitions.map(({ records }) => [...batches(records!)].length)).toEqual(batchCounts)
})

it('copies with socket.sendfile.enable=false', async () => {
  const { port, values, sent } = await filledBroker({ 'socket.sendfile.enable': 'false' })
  const { frames } = await readToEnd(await fetchWithoutReading(port, 1))
  expectFirstValues(frames[0]!, values)
  expect(sent.bytes).toBe(0)
})
