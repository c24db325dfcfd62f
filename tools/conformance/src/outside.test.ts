// @module-tag outside
import { join } from 'node:path'
import { freePortRange, runProgram, SHORT_RUN_NODE_FLAGS, workspaceFolder } from '@ottla/rig'
import { describe, expect, test } from 'vitest'

/** The directory from `npm run test:all -- --outside DIR`. Its recordings belong to other projects, or are too large to commit. */
const directory = process.env.OTTLA_TEST_OUTSIDE ?? ''
const timeout = 1_800_000

describe.skipIf(directory === '')('recordings outside the repository (needs --outside DIR)', { timeout }, () => {
  // Other files replay most of SQL's and Debezium's recordings in one process, so CI leaves these out.
  const replays: { command: string; last: string[]; tags?: string[] }[] = [
    {
      command: 'sql sql',
      tags: ['long'],
      last: [
        '2120 of 2153 cases agree; 19 intended differences, 3 rejected for another cause, 11 differ, 0 crashed or hung',
      ],
    },
    { command: 'converters formats', tags: ['long'], last: ['1559 of 1559 cases agree, 104 left out by a rule'] },
    {
      command: 'registry registry',
      last: [
        '137 of 137 agree in avro-compat-pairs.json',
        // One case in each of two files differs on purpose: see INTENDED in registry/replay.ts.
        '112 of 113 agree in json-schema-diffs-2020-12.jsonl',
        '28 of 28 agree in json-schema-diffs-combined.jsonl',
        '103 of 104 agree in json-schema-diffs.jsonl',
        '54 of 54 agree in protobuf-diffs.jsonl',
      ],
    },
    {
      command: 'debezium connect/debezium --database=mongodb',
      tags: ['long'],
      last: ['429 records agree, 0 differences'],
    },
    {
      command: 'debezium connect/debezium --only=cloud,notify,reselect',
      tags: ['long'],
      last: ['110 records agree, 0 differences'],
    },
    { command: 'tiered tiered', tags: ['long'], last: ['20 steps, 0 failed'] },
    ...['clean', 'killed'].map((stop) => ({
      command: `folder kafka/4.4.0/data/${stop}.tar.gz kafka/4.4.0/data/expected.jsonl`,
      tags: stop === 'clean' ? ['long'] : [],
      last: ['0 differences'],
    })),
    ...['9c55fcf', '535c6d43', 'ab21fa77', '002ba8ce'].map((release) => ({
      command: `folder releases/${release}/killed.tar.gz releases/${release}/expected.jsonl`,
      tags: release === '002ba8ce' ? [] : ['long'],
      last: ['0 differences'],
    })),
  ]
  for (const { command, last, tags = [] } of replays) {
    test(`conformance ${command} has its exact counts`, { tags }, async () => {
      const [name, ...paths] = command.split(' ')
      const args = [
        ...SHORT_RUN_NODE_FLAGS,
        join(import.meta.dirname, '../bin/conformance.js'),
        name!,
        ...paths.map((path) => (path.startsWith('--') ? path : join(directory, path))),
      ]
      const { stdout, stderr } = await runProgram(process.execPath, args, { timeoutMs: timeout })
      expect(String(stdout).trim().split('\n').slice(-last.length), `${stdout}${stderr}`).toEqual(last)
    })
  }

  test('the programs, commands and stored state of earlier releases work', { tags: 'long' }, async () => {
    const env = { ...process.env, PORT: String(await freePortRange(20)) }
    const options = { cwd: workspaceFolder(), env, timeoutMs: timeout }
    const { code, stdout, stderr } = await runProgram('bash', [join(directory, 'releases/check.sh')], options)
    expect(code, `${stdout}${stderr}`).toBe(0)
  })
})
