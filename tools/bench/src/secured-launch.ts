import { plainSettings, tlsSettings } from '@ottla/broker/testing'
import { TestAuthority } from '@ottla/platform/testing'
import { BrokerProcess, type BrokerProgram, freePorts, type LaunchOptions } from '@ottla/rig'
import type { ReplayTarget } from './load/replay-connection.ts'

export interface SecuredBroker {
  /** The broker, whose main port is PLAINTEXT. */
  readonly broker: BrokerProcess
  readonly tls: ReplayTarget
  /** The port of a SASL_PLAINTEXT listener that accepts the user `ann` with the PLAIN mechanism. */
  readonly saslPort: number
}

/** Starts Ottla or Kafka with PLAINTEXT, SSL and SASL_PLAINTEXT listeners. */
export async function launchSecured(program: BrokerProgram, options: LaunchOptions): Promise<SecuredBroker> {
  const authority = new TestAuthority()
  const ports = await freePorts(4)
  const [plain, controller, ssl, sasl] = ['PLAINTEXT', 'CONTROLLER', 'SSL', 'SASL_PLAINTEXT'].map(
    (name, index) => `${name}://127.0.0.1:${ports[index]}`,
  )
  const settings = {
    listeners: [plain, controller, ssl, sasl].join(),
    'advertised.listeners': [plain, ssl, sasl].join(),
    'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT',
    'sasl.enabled.mechanisms': 'PLAIN',
    ...plainSettings('SASL_PLAINTEXT', ['ann']),
    ...tlsSettings(authority),
    ...options.settings,
  }
  const broker = await BrokerProcess.launch(program, { ...options, ports, settings })
  const { name, host } = broker
  const tls = { name, host, port: ports[2]!, bootstrap: `${host}:${ports[2]}`, authority: authority.certificate }
  return { broker, tls, saslPort: ports[3]! }
}
