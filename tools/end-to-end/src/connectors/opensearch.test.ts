// @module-tag release
import { join } from 'node:path'
import { runProgram, startOpenSearch, workspaceFolder } from '@ottla/rig'
import { expect, onTestFinished, test } from 'vitest'

const timeout = 900_000

// A package cannot import the tool that starts the server, so its tests take a URL.
test("the search sink's own tests pass on OpenSearch", { timeout }, async () => {
  const { url, stop } = await startOpenSearch()
  onTestFinished(stop)
  const root = workspaceFolder()
  const args = ['run', 'packages/connectors/src/elasticsearch']
  const { code, stdout, stderr } = await runProgram(join(root, 'node_modules/.bin/vitest'), args, {
    cwd: root,
    env: { ...process.env, OTTLA_TEST_OPENSEARCH_URL: url },
    timeoutMs: timeout,
  })
  expect(code, stderr).toBe(0)
  expect(String(stdout)).not.toContain('skipped')
})
