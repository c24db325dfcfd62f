// A baseline without a client: sends prebuilt requests on a plain socket and parses only batch headers. It shows the
// upper limit that Node and the broker set for any client.
import { connect } from 'node:net'
import { decodeResponse, encodeRequest, KafkaError } from '@ottla/protocol'
import { fetchApi, metadataApi, produceApi } from '@ottla/protocol/messages'
import { BatchCursor, RecordBatchBuilder } from '@ottla/protocol/record'

// Use API versions that identify topics by name.
const versions = new Map([
  [produceApi, 7],
  [fetchApi, 11],
  [metadataApi, 8],
])
const PARTITION_BYTES = 1_048_576

export async function open({ bootstrap, topic }) {
  const ask = connection(bootstrap)
  const partitions = await ask(frameOf(metadataApi, { topics: [{ name: topic }] }), (answer) =>
    decode(metadataApi, answer).topics[0].partitions.map(({ partitionIndex }) => partitionIndex),
  )
  let frames
  let turn = 0
  return {
    send(messages) {
      frames ??= partitions.map((index) => produceFrame(topic, index, messages))
      turn += 1
      return ask(frames[turn % frames.length], (answer) =>
        throwIfError(decode(produceApi, answer).responses[0].partitionResponses[0]),
      )
    },
    async consume(isEnough) {
      const offsets = new Map(partitions.map((partition) => [partition, 0]))
      const read = (answer) => {
        let count = 0
        for (const partition of decode(fetchApi, answer).responses[0].partitions) {
          throwIfError(partition)
          const batches = new BatchCursor(partition.records)
          while (batches.moveNext()) {
            count += batches.view.recordCount
            offsets.set(partition.partitionIndex, batches.view.lastOffset + 1)
          }
        }
        return isEnough(count)
      }
      while (!(await ask(fetchFrame(topic, offsets), read)));
    },
    close: () => undefined,
  }
}

/**
 * Returns a function that sends a request and parses the response with `read`. Later responses overwrite the buffer.
 */
function connection(bootstrap) {
  const [, host, port] = /^(.+):(\d+)$/.exec(bootstrap)
  const waiting = []
  let room = Buffer.allocUnsafeSlow(8 * PARTITION_BYTES)
  let received = 0
  const buffer = () => room.subarray(received)
  const callback = (size) => {
    received += size
    let start = 0
    while (received - start >= 4) {
      const end = start + 4 + room.readInt32BE(start)
      if (end > received) break
      const { read, resolve, reject } = waiting.shift()
      try {
        resolve(read(room.subarray(start + 4, end)))
      } catch (error) {
        reject(error)
      }
      start = end
    }
    room.copyWithin(0, start, received)
    received -= start
    if (received === room.length) room = Buffer.concat([room], 2 * room.length)
    return true
  }
  const socket = connect({ host, port: Number(port), noDelay: true, onread: { buffer, callback } })
  socket.on('error', (error) => {
    for (const { reject } of waiting.splice(0)) reject(error)
  })
  return (chunks, read) =>
    new Promise((resolve, reject) => {
      waiting.push({ read, resolve, reject })
      socket.cork()
      for (const chunk of chunks) socket.write(chunk)
      socket.uncork()
    })
}

function produceFrame(topic, index, messages) {
  const builder = new RecordBatchBuilder()
  for (const { value } of messages) builder.append(Date.now(), null, value)
  const topicData = [{ name: topic, partitionData: [{ index, records: builder.buildSync() }] }]
  return frameOf(produceApi, { acks: -1, timeoutMs: 30_000, topicData })
}

function fetchFrame(topic, offsets) {
  const partitions = [...offsets].map(([partition, fetchOffset]) => ({
    partition,
    fetchOffset,
    partitionMaxBytes: PARTITION_BYTES,
  }))
  const maxBytes = PARTITION_BYTES * offsets.size
  return frameOf(fetchApi, { maxWaitMs: 500, minBytes: 1, maxBytes, topics: [{ topic, partitions }] })
}

function frameOf(api, request) {
  return encodeRequest(api, versions.get(api), { correlationId: 1, clientId: 'bench' }, request)
}

function decode(api, answer) {
  return decodeResponse(api, versions.get(api), answer)
}

function throwIfError({ errorCode }) {
  const error = KafkaError.fromCode(errorCode)
  if (error !== undefined) throw error
}
