import { join } from 'node:path'
import { BrokerProcess, type BrokerProgram, ottla, runProgram, startRestProcess, workspaceFolder } from '@ottla/rig'
import { bringWithPip } from '../brought-clients.ts'

type Tell = (line: string) => void

/** Clients for Confluent's REST API v2 and v3, server-sent events and WebSocket, and an OpenAPI validator. */
const packages = [
  'kafka-bridge-client==0.7.1',
  'pymapr-kafkarest==0.1.1',
  'python-slugify==9.2.1',
  'kafka-mcp==2.4.4',
  // Later versions lack a module that kafka-mcp imports, although its range allows them.
  'scion-sdk==0.5.8',
  'httpx-sse==0.4.3',
  'websocket-client==1.9.2',
  'openapi-spec-validator==0.9.0',
]

const settings = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:ANONYMOUS',
  'group.initial.rebalance.delay.ms': '0',
}

/** Tests `ottla rest` with third-party clients, and returns whether all passed. */
export async function judgeRestProxy(program: BrokerProgram, tell: Tell): Promise<boolean> {
  const python = await bringWithPip(packages, tell)
  const broker = await BrokerProcess.launch(program, { settings })
  try {
    // Build the CLI for the proxy, even if the broker is Apache Kafka.
    await ottla().prepare({ folder: broker.folder, ports: [], settings: {} })
    const proxy = await startRestProcess(broker.bootstrap)
    const driver = join(workspaceFolder(), 'tools/conformance/drivers/rest-clients.py')
    // Override HOME, because one of the clients stores settings there.
    const options = { env: { HOME: broker.folder }, cwd: broker.folder, timeoutMs: 300_000 }
    const { code, stdout, stderr } = await runProgram(python, ['-P', driver, proxy.url], options).finally(() =>
      proxy.process.stop(),
    )
    tell(`${stdout}${code === 0 ? '' : stderr}`.trimEnd())
    return code === 0
  } finally {
    await broker.dispose()
  }
}
