import { join } from 'node:path'
import { workspaceFolder } from '@ottla/rig'
import { bringWithNpm, bringWithPip } from '../brought-clients.ts'
import { Driver, type DriverCommand } from '../driver-client.ts'
import { OwnSerdes, type RegistryDriver } from './own-serdes.ts'

/** The third-party registry clients, which npm and pip install into the cache folder on first use. */
const npmPackages = ['@confluentinc/schemaregistry@1.10.1', '@kafkajs/confluent-schema-registry@3.9.0']
const pythonPackage = 'confluent-kafka[avro,json,protobuf,schemaregistry]==2.16.2'

/** Starts a driver for each registry client. Throws if a client cannot be installed. */
export async function startRegistryClients(onProgress: (line: string) => void): Promise<readonly RegistryDriver[]> {
  const clients = await bringWithNpm(npmPackages, onProgress)
  const python = await bringConfluentPython(onProgress)
  const env = { OTTLA_CLIENTS: clients }
  return [
    new OwnSerdes(),
    start({ name: '@confluentinc/schemaregistry', file: process.execPath, args: ['registry-confluent.mjs'], env }),
    start({ name: '@kafkajs/confluent-schema-registry', file: process.execPath, args: ['registry-kafkajs.mjs'], env }),
    start({ name: 'confluent-kafka', file: python, args: ['registry-confluent-kafka.py'] }),
  ]
}

/** Installs a recent confluent-kafka and returns the path of the Python interpreter that has it. */
export function bringConfluentPython(onProgress: (line: string) => void): Promise<string> {
  return bringWithPip([pythonPackage], onProgress)
}

function start(command: DriverCommand): Driver {
  const [file = ''] = command.args
  return new Driver({ ...command, args: [join(workspaceFolder(), 'tools/conformance/drivers', file)] })
}
