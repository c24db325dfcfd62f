import { setTimeout } from 'node:timers/promises'
import { defineSource, type SourceRecordInput, schemas, TransientError } from '@ottla/connect'
import { connect } from 'mqtt'
import { z } from 'zod'

export default defineSource({
  name: 'example.MqttSource',
  version: '1.0.0',
  settings: {
    url: z.url().meta({ description: 'The MQTT broker, with any login.', isSecret: true }),
    filter: z.string().describe('The MQTT topics to subscribe to, such as sensors/#.'),
    topic: z.string().describe('The topic to write to.'),
  },
  start: ({ url, filter, topic }, { connectorName }) => {
    // With a lasting session and QoS 1, the MQTT broker keeps each message until it is acknowledged.
    const client = connect(url, { clientId: connectorName, clean: false, reconnectPeriod: 0 })
    const records: SourceRecordInput[] = []
    const acknowledgements = new Map<unknown, () => void>()
    let sequence = 0
    let failure: Error | undefined
    let arrived = () => {}

    client.handleMessage = (packet, acknowledge) => {
      acknowledgements.set(++sequence, acknowledge)
      records.push({
        topic,
        keySchema: schemas.string(),
        key: packet.topic,
        valueSchema: schemas.bytes(),
        value: Buffer.from(packet.payload),
        sourcePartition: { filter },
        sourceOffset: { sequence },
      })
      arrived()
    }
    client.on('connect', () => client.subscribe(filter, { qos: 1 }, noteFailure))
    // The worker then starts a new task, and the MQTT broker delivers the unacknowledged messages again.
    client.on('close', () => noteFailure(new TransientError('the MQTT broker has closed the connection')))
    client.on('error', noteFailure)

    function noteFailure(error?: Error | null): void {
      failure ??= error ?? undefined
    }

    return {
      poll: async () => {
        if (failure) throw failure
        const arrival = new Promise<void>((resolve) => {
          arrived = resolve
        })
        if (records.length === 0) await Promise.race([arrival, setTimeout(200, null, { ref: false })])
        return records.splice(0)
      },
      // The MQTT broker replies to this, although there is no such subscription.
      ping: () => client.unsubscribeAsync('ping').catch(noteFailure),
      commitRecord: ({ sourceOffset }) => {
        acknowledgements.get(sourceOffset?.sequence)?.()
        acknowledgements.delete(sourceOffset?.sequence)
      },
      stop: () => client.endAsync(true),
    }
  },
})
