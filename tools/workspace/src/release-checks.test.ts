// @module-tag packaging
import { execFileSync } from 'node:child_process'
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { runProgram, workspaceFolder } from '@ottla/rig'
import { expect, onTestFinished, test } from 'vitest'

type Files = Readonly<Record<string, string | object>>

const scripts = join(workspaceFolder(), 'tools/workspace')
const load = (name: string) => import(pathToFileURL(join(scripts, 'release', name)).href)
const cli = { name: '@ottla/cli', version: '1.2.3', bin: { ottla: 'bin/ottla.js' } }

/** The smallest workspace that is ready for a release. */
const READY: Files = {
  'package.json': { name: 'ottla', version: '1.2.3' },
  'package-lock.json': { name: 'ottla', version: '1.2.3' },
  'apps/cli/package.json': cli,
  '.changeset/config.json': { fixed: [['@ottla/cli']] },
  'CHANGELOG.md': '# Changelog\n\n## 1.2.3\n\n- A change.\n',
  'deploy/helm/ottla/Chart.yaml': 'version: 1.2.3\nappVersion: 1.2.3\n',
  'docs/deploy/kubernetes.md': 'docker push $REGISTRY/broker:1.2.3\n',
  'packages/client/src/connection/connection.ts': "options.softwareVersion ?? '1.2.3'\n",
}

function createFolder(files: Files): string {
  const folder = mkdtempSync(join(tmpdir(), 'ottla-release-'))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  writeFiles(folder, files)
  return folder
}

function writeFiles(folder: string, files: Files): void {
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true })
    writeFileSync(join(folder, path), typeof content === 'string' ? content : JSON.stringify(content, null, 2))
  }
}

function createWorkspace(changes: Files): string {
  const folder = createFolder({ ...READY, ...changes })
  for (const name of ['release', 'workspace.mjs'])
    cpSync(join(scripts, name), join(folder, 'tools/workspace', name), { recursive: true })
  return folder
}

test('publishing reports every problem of the workspace before it runs npm', async () => {
  const workspace = createWorkspace({
    'packages/raft/package.json': { name: '@ottla/raft', version: '1.2.2' },
    'packages/kafkajs/package.json': { name: '@ottla/kafkajs', version: '3.0.0' },
    'deploy/helm/ottla/Chart.yaml': 'version: 1.2.3\nappVersion: 1.0.0\n',
    'CHANGELOG.md': '# Changelog\n\n## 1.2.2\n\n- A change.\n',
    '.changeset/pending.md': '',
  })
  const env = { PATH: process.env.PATH, HOME: workspace }
  execFileSync('git', ['init', '--quiet'], { cwd: workspace, env, stdio: 'ignore' })
  const args = ['tools/workspace/release/publish.mjs', '--registry', 'http://127.0.0.1:0', '--dry-run']
  const { code, stderr } = await runProgram(process.execPath, args, { cwd: workspace, env })
  expect(code).toBe(1)
  expect(stderr.split('\n').filter((line) => line.startsWith('- '))).toEqual([
    '- @ottla/kafkajs has version 3.0.0, but must stay at 2.x',
    '- @ottla/raft has version 1.2.2 instead of 1.2.3',
    '- @ottla/raft is missing from "fixed" in .changeset/config.json',
    '- deploy/helm/ottla/Chart.yaml states version 1.0.0 instead of 1.2.3',
    '- CHANGELOG.md does not start with a section for 1.2.3',
    '- the working tree has uncommitted changes:',
    '- changesets are pending (pending.md); run pnpm release:version',
  ])
})

test('a new version reaches the changelog and every file that states it', async () => {
  const workspace = createWorkspace({
    'pnpm-workspace.yaml': 'packages:\n  - apps/*\n',
    '.changeset/config.json': { fixed: [['@ottla/cli']], changelog: false },
    '.changeset/flag.md': "---\n'@ottla/cli': minor\n---\n\nA new flag.\nIt is off by default.\n",
  })
  const changeset = join(workspaceFolder(), 'node_modules/.bin/changeset')
  mkdirSync(join(workspace, 'node_modules/.bin'), { recursive: true })
  writeFileSync(join(workspace, 'node_modules/.bin/changeset'), `#!/bin/sh\nexec "${changeset}" "$@"\n`, {
    mode: 0o755,
  })
  const { code, stdout, stderr } = await runProgram(process.execPath, ['tools/workspace/release/version.mjs'], {
    cwd: workspace,
    timeoutMs: 240_000,
  })
  expect(code, `${stdout}${stderr}`).toBe(0)
  const read = (path: string) => readFileSync(join(workspace, path), 'utf8')
  expect(read('CHANGELOG.md')).toBe(
    '# Changelog\n\n## 1.3.0\n\n- A new flag.\n  It is off by default.\n\n## 1.2.3\n\n- A change.\n',
  )
  expect(read('deploy/helm/ottla/Chart.yaml')).toBe('version: 1.3.0\nappVersion: 1.3.0\n')
})

test('the packages and files of this workspace state one version', async () => {
  expect((await load('versions.mjs')).findVersionProblems()).toEqual([])
})

test.each([
  [[], '--registry is required'],
  [['--registry', 'npm'], 'must be an https URL'],
  [['--registry', 'http://registry.invalid'], 'must be an https URL'],
  [['--registry', 'https://user:secret@registry.invalid'], 'must not contain a login'],
  [['--registry', 'https://registry.invalid', '--rehearsal'], 'needs a registry on this machine'],
  [['--registry', 'https://registry.invalid', '--dryrun'], "Unknown option '--dryrun'"],
])('the publish options %j are rejected', async (args, message) => {
  const { readPublishOptions } = await load('publish-options.mjs')
  expect(() => readPublishOptions(args)).toThrow(message)
})

test('a tarball is rejected for missing files, stray files, a publishConfig and another commit', async () => {
  const folder = createFolder({
    'package/package.json': { ...cli, gitHead: 'older', publishConfig: { tag: 'next' } },
    'package/README.md': '',
    'package/LICENSE': '',
    'package/dist/main.js': '',
    'package/dist/main.test.js': '',
    'package/.env': '',
  })
  const tarball = join(folder, 'ottla-cli-1.2.3.tgz')
  const files = ['package.json', 'README.md', 'LICENSE', 'dist/main.js', 'dist/main.test.js', '.env']
  execFileSync('tar', ['-czf', tarball, ...files.map((file) => `package/${file}`)], { cwd: folder })
  const { checkTarballs } = await load('tarballs.mjs')
  const problems = [
    'lacks NOTICE',
    'lacks bin/ottla.js',
    'must not contain dist/main.test.js',
    'must not contain .env',
    'must not have a publishConfig in its package.json',
    'was not packed from commit current',
  ]
  expect(() => checkTarballs([cli], folder, 'current')).toThrow(problems.map((text) => `${tarball} ${text}`).join('\n'))
})
