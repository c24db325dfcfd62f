// @module-tag conformance
import { type DiskBroker, startDiskBroker } from '@ottla/broker/testing'
import * as ours from '@ottla/client/kafkajs'
import kafkajs from 'kafkajs'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { until } from './until.ts'

const PARTITIONS = 6
const makers = { ours, theirs: kafkajs as unknown as Pick<typeof ours, 'Kafka'> }

interface Member {
  readonly consumer: ours.Consumer
  readonly maker: keyof typeof makers
  /** The result of the member's last rebalance. */
  joined: { readonly isLeader: boolean; readonly memberAssignment: ours.IMemberAssignment } | undefined
}

let broker: DiskBroker
const members = new Set<Member>()
const seen: string[] = []

beforeAll(async () => {
  broker = await startDiskBroker({ settings: { 'group.initial.rebalance.delay.ms': '0' } })
})

afterAll(async () => {
  await Promise.all([...members].map(({ consumer }) => consumer.disconnect()))
  await broker.stop()
})

async function join(maker: keyof typeof makers): Promise<Member> {
  const kafka = new makers[maker].Kafka({ brokers: [broker.bootstrap], logLevel: 0, retry: { initialRetryTime: 20 } })
  const consumer = kafka.consumer({ groupId: 'mixed', maxWaitTimeInMs: 50, heartbeatInterval: 50 })
  const member: Member = { consumer, maker, joined: undefined }
  consumer.on(consumer.events.GROUP_JOIN, ({ payload }) => {
    member.joined = payload
  })
  await consumer.connect()
  await consumer.subscribe({ topic: 'shared', fromBeginning: true })
  members.add(member)
  await consumer.run({ eachMessage: async ({ message }) => void seen.push(message.value!.toString()) })
  return member
}

async function leave(member: Member): Promise<void> {
  members.delete(member)
  await member.consumer.disconnect()
}

/** Waits until the group is stable and every member has partitions, and returns the leader. */
async function leaderOfSettled(): Promise<string> {
  await until(() => {
    const shares = [...members].map(({ joined }) => joined?.memberAssignment.shared ?? [])
    expect(shares.flat().sort()).toEqual(Array.from({ length: PARTITIONS }, (_, partition) => partition))
    expect(shares.map(({ length }) => length)).toEqual(Array(members.size).fill(PARTITIONS / members.size))
  })
  const leaders = [...members].filter(({ joined }) => joined!.isLeader)
  expect(leaders).toHaveLength(1)
  return leaders[0]!.maker
}

it('shares a group with KafkaJS while members join and leave, with either library as the leader', {
  timeout: 240_000,
}, async () => {
  const kafka = new ours.Kafka({ brokers: [broker.bootstrap], logLevel: 0 })
  const admin = kafka.admin()
  await admin.createTopics({ topics: [{ topic: 'shared', numPartitions: PARTITIONS }] })
  const producer = kafka.producer()
  await producer.connect()
  let count = 0
  /** Writes to each partition and waits until all messages are consumed. */
  const write = async () => {
    const messages = Array.from({ length: 30 }, (_, index) => ({
      value: String(count + index),
      partition: index % PARTITIONS,
    }))
    count += messages.length
    await producer.send({ topic: 'shared', messages })
    await until(() => expect(new Set(seen).size).toBe(count))
  }

  /** Produces and consumes during a rebalance, and returns the group leader. */
  const settle = async () => (await Promise.all([leaderOfSettled(), write()]))[0]

  const first = await join('theirs')
  await settle()
  const second = await join('ours')
  expect(await settle()).toBe('theirs')
  const third = await join('theirs')
  await settle()
  await Promise.all([leave(first), leave(third)])
  expect(await settle()).toBe('ours')
  await join('theirs')
  expect(await settle()).toBe('ours')
  await join('ours')
  await settle()
  await leave(second)
  await settle()

  // Duplicates are allowed only for messages that were uncommitted when their partition was revoked.
  expect(seen.length - count).toBeLessThan(count / 10)
  const ends = await admin.fetchTopicOffsets('shared')
  await until(async () => {
    const [committed] = await admin.fetchOffsets({ groupId: 'mixed', topics: ['shared'] })
    expect(committed!.partitions.map(({ offset }) => offset)).toEqual(ends.map(({ high }) => high))
  })
  await Promise.all([admin.disconnect(), producer.disconnect()])
})
