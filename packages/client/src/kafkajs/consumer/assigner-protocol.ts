import { bufferOf } from '@ottla/platform'
import { Reader, Writer } from '@ottla/protocol'
import type { Assignment, ISerializer, MemberAssignment, MemberMetadata } from '../types/assigner.ts'

const noBytes = Buffer.alloc(0)

/** Encodes member metadata as KafkaJS does: version 0 of Kafka's format, with empty instead of null user data. */
const memberMetadata: ISerializer<MemberMetadata> = {
  encode({ version, topics, userData = noBytes }) {
    const writer = new Writer()
    writer.int16(version)
    writer.int32(topics.length)
    for (const topic of topics) writer.string(topic)
    writer.bytes(userData)
    return bufferOf(writer.finish())
  },
  decode(buffer) {
    const reader = new Reader(buffer)
    const version = reader.int16()
    const topics = Array.from({ length: reader.arrayLength(2) }, () => reader.string())
    return { version, topics, userData: bufferOf(reader.nullableBytes() ?? noBytes) }
  },
}

const memberAssignment: ISerializer<MemberAssignment> = {
  encode({ version, assignment, userData = noBytes }) {
    const writer = new Writer()
    writer.int16(version)
    const topics = Object.entries(assignment)
    writer.int32(topics.length)
    for (const [topic, partitions] of topics) {
      writer.string(topic)
      writer.int32(partitions.length)
      for (const partition of partitions) writer.int32(partition)
    }
    writer.bytes(userData)
    return bufferOf(writer.finish())
  },
  decode(buffer) {
    // A member without partitions receives empty bytes.
    if (buffer.length < 2) return null
    const reader = new Reader(buffer)
    const version = reader.int16()
    const topics = Array.from({ length: reader.arrayLength(6) }, () => {
      const topic = reader.string()
      return [topic, Array.from({ length: reader.arrayLength(4) }, () => reader.int32())] as const
    })
    const assignment: Assignment = Object.fromEntries(topics)
    return { version, assignment, userData: bufferOf(reader.nullableBytes() ?? noBytes) }
  },
}

/** The encoders of member metadata and assignments, for custom assigners. */
export const AssignerProtocol = { MemberMetadata: memberMetadata, MemberAssignment: memberAssignment }
