import { Connection } from '@ottla/client/connection'
import { NodeClock, NodeNetwork } from '@ottla/platform/node'
import { errorNameOf } from '@ottla/protocol'
import * as messages from '@ottla/protocol/messages'
import { BrokerProcess, freePorts, ottla } from '@ottla/rig'

const USER_COUNT = 100
const LISTENERS = ['ADMIN', 'USERS', 'LIMITED'] as const

export type Entity = { entityType: string; entityName: string | null }[]

/** A broker with the recording's listeners and a supply of unused users. */
export class QuotaStage {
  admin!: Connection
  readonly #broker: BrokerProcess
  readonly #ports: readonly number[]
  readonly #connections: Connection[] = []
  #userCount = 0

  static async start(): Promise<QuotaStage> {
    const ports = await freePorts(LISTENERS.length)
    const users = Array.from({ length: USER_COUNT }, (_, index) => `user_u${index}="secret"`)
    const settings = {
      listeners: LISTENERS.map((name, index) => `${name}://127.0.0.1:${ports[index]}`).join(),
      'listener.security.protocol.map': 'ADMIN:PLAINTEXT,USERS:SASL_PLAINTEXT,LIMITED:PLAINTEXT,CONTROLLER:PLAINTEXT',
      'inter.broker.listener.name': 'ADMIN',
      'sasl.enabled.mechanisms': 'PLAIN',
      'listener.name.users.plain.sasl.jaas.config': `org.apache.kafka.common.security.plain.PlainLoginModule required ${users.join(' ')};`,
      'listener.name.limited.max.connection.creation.rate': '2',
    }
    const stage = new QuotaStage(await BrokerProcess.launch(ottla(), { settings, ports }), ports)
    stage.admin = await stage.connect('ADMIN')
    return stage
  }

  private constructor(broker: BrokerProcess, ports: readonly number[]) {
    this.#broker = broker
    this.#ports = ports
  }

  newUser(): string {
    return `u${this.#userCount++}`
  }

  async connect(listener: (typeof LISTENERS)[number], clientId = 'admin'): Promise<Connection> {
    const port = this.#ports[LISTENERS.indexOf(listener)]!
    const connection = await Connection.open({
      network: new NodeNetwork(),
      clock: new NodeClock(),
      host: '127.0.0.1',
      port,
      clientId,
    })
    this.#connections.push(connection)
    return connection
  }

  /** Opens an authenticated connection whose client ID is the user name. */
  async logIn(user: string): Promise<Connection> {
    const connection = await this.connect('USERS', user)
    await connection.send(messages.saslHandshakeApi, { mechanism: 'PLAIN' })
    await connection.send(messages.saslAuthenticateApi, { authBytes: Buffer.from(`\0${user}\0secret`) })
    return connection
  }

  async set(entity: string, key: string, value: number): Promise<void> {
    await this.admin.send(messages.alterClientQuotasApi, {
      entries: [{ entity: entityOf(entity), ops: [{ key, value }] }],
    })
  }

  async removeAll(): Promise<void> {
    const { entries } = await this.admin.send(messages.describeClientQuotasApi, {})
    const removals = entries!.map(({ entity, values }) => ({
      entity,
      ops: values.map(({ key }) => ({ key, remove: true })),
    }))
    await this.admin.send(messages.alterClientQuotasApi, { entries: removals })
  }

  stop(): Promise<void> {
    for (const connection of this.#connections) connection.close()
    return this.#broker.dispose()
  }
}

/** Parses a quota entity in the recording's notation, such as `user=u client-id=<default>`. */
export function entityOf(text: string): Entity {
  return (text === '' ? [] : text.split(/ (?=(?:user|client-id|ip)=)/)).map((part) => {
    const name = part.slice(part.indexOf('=') + 1)
    return {
      entityType: part.slice(0, part.indexOf('=')),
      entityName: name === '<default>' ? null : name.replace('"<default>"', '<default>'),
    }
  })
}

export function errorText(code: number): string {
  return `${errorNameOf(code)}(${code})`
}
