import type { Command } from 'commander'
import { replayAclMatrix } from './acl-matrix.ts'
import { replayAclRules } from './acl-rules.ts'
import { replaySasl } from './sasl.ts'
import { judgeSecureClients } from './secure-clients.ts'
import { judgeSecureCluster } from './secure-cluster.ts'
import { replayTls } from './tls.ts'
import { replayToolRuns } from './tool-runs.ts'

type Replay = (file: string, only: string | undefined) => Promise<boolean>

const REPLAYS: readonly (readonly [name: string, description: string, replay: Replay])[] = [
  [
    'acl-matrix',
    'call each API as users with one permission each, and compare with a recording of Kafka',
    replayAclMatrix,
  ],
  ['acl-rules', 'evaluate, create, describe and delete ACLs, and compare with a recording of Kafka', replayAclRules],
  ['sasl', 'replay SASL exchanges recorded from Kafka', replaySasl],
  ['tls', 'replay TLS handshakes recorded from Kafka', replayTls],
  ['kafka-acls', 'run the recorded command lines of kafka-acls and kafka-delegation-tokens', replayToolRuns],
]

/** Adds the security commands. `judge` receives whether all checks of a command passed. */
export function addSecurityCommands(
  program: Command,
  pathOf: (path: string) => string,
  judge: (holds: boolean) => void,
): void {
  for (const [name, description, replay] of REPLAYS) {
    program
      .command(name)
      .argument('<file>', 'the recording')
      .argument('[pattern]', 'only the cases whose name matches this regular expression')
      .description(description)
      .action(async (file: string, only: string | undefined) => judge(await replay(pathOf(file), only)))
  }
  program
    .command('secure-clients')
    .argument('[client]', 'only ottla, kafkajs, kcat or java')
    .description(
      'connect real clients through each listener type and SASL mechanism, with valid and invalid credentials',
    )
    .action(async (only: string | undefined) => judge(await judgeSecureClients(only)))
  program
    .command('secure-cluster')
    .argument('[controller]', 'only with this controller: kafka or ottla')
    .description('replicate between an Ottla and an Apache Kafka broker over TLS and SASL; needs Java')
    .action(async (only: string | undefined) => judge(await judgeSecureCluster(only)))
}
