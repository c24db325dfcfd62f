import { ConnectionError } from '@ottla/client/connection'
import { NetworkError } from '@ottla/platform'
import { KafkaError } from '@ottla/protocol'
import { describe, expect, it } from 'vitest'
import { explain, UsageError } from './report.ts'

describe('explain', () => {
  it('maps each kind of failure to an exit code and a message', () => {
    expect(explain(new UsageError('bad option'))).toEqual({ code: 2, text: 'bad option' })
    const unreachable = new ConnectionError('unreachable', 'cannot connect', { cause: new Error('refused') })
    expect(explain(unreachable)).toEqual({ code: 3, text: 'cannot connect (refused)' })
    const rejected = new NetworkError('refused', { operation: 'connect', host: 'h', port: 1 })
    expect(explain(new ConnectionError('unreachable', 'cannot connect to h:1', { cause: rejected })).text).toMatch(
      /^cannot connect to h:1: refused; no broker listens there/,
    )
    expect(explain(new KafkaError('TOPIC_ALREADY_EXISTS', 'topic t exists'))).toEqual({
      code: 1,
      text: 'TOPIC_ALREADY_EXISTS: topic t exists',
    })
  })

  it('adds a description and advice when an error names only a partition or an address', () => {
    expect(explain(new KafkaError('KAFKA_STORAGE_ERROR', 'orders-0')).text).toBe(
      'KAFKA_STORAGE_ERROR: orders-0: The disk failed while the log was read or written ' +
        '(see the broker log for the directory; the disk may be full)',
    )
    const unresolved = new NetworkError('unresolved', { operation: 'connect', host: 'h', port: 1 })
    expect(explain(new ConnectionError('unreachable', 'cannot connect to h:1', { cause: unresolved })).text).toBe(
      'cannot connect to h:1: unresolved; the host name is unknown (use -b for another address)',
    )
  })
})
