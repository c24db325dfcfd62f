import type { DiskBroker } from '@ottla/broker/testing'
import { METADATA_TOPIC_ID, Writer } from '@ottla/protocol'
import * as messages from '@ottla/protocol/messages'
import { RecordBatchBuilder } from '@ottla/protocol/record'
import { defaultPrincipalData } from '@ottla/protocol/records'
import { bindingOf } from '@ottla/security/acl'
import { EVERY_RULE } from './acl-rules.ts'
import { addressOf, Caller, errorCodesIn, frameOf } from './secured-broker.ts'

export interface MatrixLine {
  readonly case: string
  readonly api: number
  readonly version: number
  readonly caller: 'super' | 'user'
  readonly acls: readonly string[]
  readonly request?: Record<string, unknown>
  readonly answer: unknown
  readonly allow_everyone_if_no_acl?: boolean
}

const OWN_TOPICS = ['sales', 'old', 'grow', 'conf']
const OWN_NAMES = [...OWN_TOPICS, 'new', 'newer', 'team', 'pickers', 'app', 'ann', 'caller']
export const SHARED_TOPICS = ['shop', 'hidden', 'inbox', 'attic']
const UNKNOWN_ID = 'BwcHBwcHBwcHBwcHBwcHBw'
const CHANGES_TILL =
  /^(produce\/trans|initproducerid\/trans|add.*totxn|endtxn|txnoffset|writetxn|describetransactions\/ong)/
const partition = (name: string) => [{ name, partitions: [0] }]

/**
 * Sets up the broker state for one recorded case of `acl-matrix.jsonl`. Each case gets its own copy of the topics,
 * groups and users that its request may change.
 */
export class MatrixTry {
  readonly #disk: DiskBroker
  readonly #admin: Caller
  readonly #line: MatrixLine
  readonly #suffix: string
  readonly #ids = new Map([['__cluster_metadata', METADATA_TOPIC_ID]])
  readonly #created: string[] = []
  #producer = { producerId: -1, producerEpoch: 0 }
  #memberId = ''
  #token: { tokenId: string; hmac: Uint8Array } | undefined

  constructor(disk: DiskBroker, admin: Caller, line: MatrixLine, index: number) {
    this.#disk = disk
    this.#admin = admin
    this.#line = line
    this.#suffix = `-${index}`
  }

  get user(): string {
    return this.#line.caller === 'super' ? 'admin' : this.nameOf('caller')
  }

  get tokenId(): string | undefined {
    return this.#token?.tokenId
  }

  nameOf(name: string): string {
    const isOwn = OWN_NAMES.includes(name) || (name === 'till' && CHANGES_TILL.test(this.#line.case))
    return isOwn ? name + this.#suffix : name
  }

  /** Creates the resources that all recorded test cases share. */
  async prepareShared(): Promise<void> {
    await this.#createTopics(SHARED_TOPICS)
    for (const name of SHARED_TOPICS) {
      const topicData = [{ name, partitionData: [{ records: this.#batch('') }] }]
      await this.#admin.must(messages.produceApi, { acks: -1, timeoutMs: 5_000, topicData }, 12)
    }
    await this.#commit('readers')
    await this.#beginTransaction('inbox')
    await this.#admin.must(messages.endTxnApi, { ...this.#transaction, committed: true }, 3)
  }

  async prepare(request: Record<string, unknown>): Promise<void> {
    const { case: name } = this.#line
    const text = JSON.stringify(request) + (name.startsWith('deletetopics/by-id') ? '"old"' : '')
    await this.#createTopics(OWN_TOPICS.filter((topic) => text.includes(`"${topic}"`)))
    const { topics } = await this.#admin.must(messages.metadataApi, { topics: null })
    for (const topic of topics) this.#ids.set(topic.name!, topic.topicId)
    const steps: [RegExp, () => Promise<unknown>][] = [
      [/^(deletegroups|offsetdelete)/, () => this.#commit(this.nameOf('team'))],
      [/^(syncgroup|heartbeat|leavegroup)/, () => this.#joinClassic(!name.startsWith('sync'))],
      [/^streamsgroupdescribe/, () => this.#joinStreams()],
      [/^consumergroupdescribe/, () => this.#joinConsumer()],
      [/^(sharegroupdescribe|sharefetch|describesharegroupoffsets\/one)/, () => this.#joinShare()],
      [/^(describesharegroupoffsets\/all|deletesharegroupoffsets)/, () => this.#setShareOffset()],
      [/^(read|write)sharegroupstate/, () => this.#initializeShareState()],
      [/^produce\/idempotent/, () => this.#initProducer(null)],
      [/^(produce\/transactional-|add.*totxn|writetxn)/, () => this.#initProducer(this.nameOf('till'))],
      [/^produce\/transactional\//, () => this.#beginTransaction(this.nameOf('sales'))],
      [/^(endtxn|txnoffset|describetransactions\/ongoing)/, () => this.#beginTransaction('inbox')],
      [
        /^txnoffset/,
        () => this.#admin.must(messages.addOffsetsToTxnApi, { ...this.#transaction, groupId: this.nameOf('team') }),
      ],
      [/^(renew|expire|describe)delegationtoken/, () => this.#createToken()],
    ]
    for (const [pattern, step] of steps) if (pattern.test(name)) await step()
    await this.#admin.must(messages.createAclsApi, { creations: this.#rules().map((rule) => this.#creationOf(rule)) })
  }

  /** Deletes the ACLs, delegation tokens and topics that could affect later test cases. */
  async cleanUp(): Promise<void> {
    await this.#admin.must(messages.deleteAclsApi, { filters: [EVERY_RULE] })
    if (this.#line.case.includes('delegationtoken')) {
      const { tokens } = await this.#admin.must(messages.describeDelegationTokenApi, { owners: null })
      for (const { hmac, principalName } of tokens) {
        await this.#as(principalName, (owner) =>
          owner.must(messages.expireDelegationTokenApi, { hmac, expiryTimePeriodMs: -1 }),
        )
      }
    }
    const made = /^(createtopics|metadata\/auto|envelope)/.test(this.#line.case)
      ? ['new', 'newer'].map((name) => this.nameOf(name))
      : []
    const topicNames = [...this.#created, ...made]
    if (topicNames.length > 0) await this.#admin.ask(messages.deleteTopicsApi, { topicNames, timeoutMs: 15_000 }, 5)
  }

  readonly unmask = (text: string, field: string, parent: Record<string, unknown>): unknown => {
    const { case: name } = this.#line
    if (field === 'Records') return this.#batch(text)
    if (field === 'RequestData' && !name.includes('not-forwardable')) return this.#forwardedCreation()
    if (field === 'RequestPrincipal' && text !== 'junk') return this.#forwardedPrincipal(text)
    if (field === 'PrincipalName' && text === 'admin') return this.user
    if (text === '<id>') return this.#idOf(field, parent.Topic as string | undefined)
    // The recording uses the placeholder `<node>` both for the recorded broker's ID and for the ID of a nonexistent
    // broker.
    if (text === '<node>') return /^(fetch|unregister|brokerreg|.*quorumepoch)/.test(name) ? 77 : 1
    const masks: Record<string, unknown> = {
      '[<node>]': [1],
      P1: this.#producer.producerId,
      'behave-<uuid1>': this.#memberId,
      '<hmac>': this.#token?.hmac,
      '<dir>': '/not/a/log/directory',
      '<cluster>': this.#disk.broker.clusterId,
      '<host>': '127.0.0.1',
      '<port>': addressOf(this.#disk, 'MAIN').port,
      // Use a wrong broker epoch, so that the request cannot fence the broker.
      '<n>': 1_000_000,
    }
    return masks[text] ?? this.nameOf(text)
  }

  get #transaction() {
    return { transactionalId: this.nameOf('till'), ...this.#producer }
  }

  #idOf(field: string, topic: string | undefined): string {
    const { case: name } = this.#line
    const meant = topic ?? (name.includes('unknown') ? '' : name.startsWith('deletetopics') ? 'old' : 'shop')
    return (field === 'TopicID' ? this.#ids.get(this.nameOf(meant)) : undefined) ?? UNKNOWN_ID
  }

  /**
   * Returns the ACLs to create. If the test case has ACLs for another user, that user also gets ACLs on the resources
   * that all cases share.
   */
  #rules(): readonly string[] {
    const { acls } = this.#line
    if (this.#line.case.includes('on-the-token-id')) return [...acls, 'allow DelegationToken:x:Describe']
    if (!acls.some((rule) => rule.includes('User:other '))) return acls
    const shared = ['Topic:shop', 'Topic:inbox', 'Group:readers', 'Cluster:kafka-cluster']
    return [...acls, ...shared.map((resource) => `allow User:other ${resource}:Read`)]
  }

  #creationOf(rule: string) {
    const [, permission = '', other, type = '', prefix = '', name = '', operation = ''] =
      /^(\w+) (User:other )?(\w+):(User:)?(.+):(\w+)$/.exec(rule)!
    const dashed = (word: string) => word.replace(/(?<=.)[A-Z]/g, '-$&')
    const isOfToken = type === 'DelegationToken' && this.#line.case.includes('on-the-token-id')
    return bindingOf({
      resourceType: dashed(type),
      resourceName: isOfToken ? this.tokenId! : prefix + this.nameOf(name),
      patternType: 'literal',
      principal: other?.trim() ?? `User:${this.user}`,
      host: '*',
      operation: dashed(operation),
      permission,
    })
  }

  async #createTopics(names: readonly string[]): Promise<void> {
    const topics = names.map((name) => ({ name: this.nameOf(name), numPartitions: 1, replicationFactor: 1 }))
    if (topics.length > 0) await this.#admin.must(messages.createTopicsApi, { topics, timeoutMs: 15_000 })
    this.#created.push(...topics.map(({ name }) => name))
  }

  #batch(text: string): Uint8Array {
    const producer = text.includes('pid=') ? { ...this.#producer, baseSequence: 0 } : {}
    const batch = new RecordBatchBuilder({ ...producer, isTransactional: text.includes('attrs=16') })
    batch.append(Date.now(), Buffer.from('k0'), Buffer.from('v0'))
    return batch.buildSync()
  }

  /** Retries a request until the coordinator has loaded its partition and responds without errors. */
  async #whenLoaded<Response>(
    key: string,
    keyType: number,
    ask: () => Promise<Response | undefined>,
  ): Promise<Response> {
    await this.#admin.must(messages.findCoordinatorApi, { key, keyType }, 3)
    for (let attempt = 0; attempt < 1_000; attempt += 1) {
      const response = await ask()
      if (response !== undefined && errorCodesIn(response).length === 0) return response
      await this.#disk.platform.clock.sleep(10)
    }
    throw new Error(`the coordinator of ${key} does not answer`)
  }

  #commit(groupId: string): Promise<unknown> {
    const topics = [{ name: 'shop', partitions: [{ committedOffset: 1, committedMetadata: 'm' }] }]
    return this.#whenLoaded(groupId, 0, () => this.#admin.ask(messages.offsetCommitApi, { groupId, topics }, 8))
  }

  async #initProducer(transactionalId: string | null): Promise<void> {
    const request = { transactionalId, transactionTimeoutMs: 900_000 }
    const { producerId, producerEpoch } = await this.#whenLoaded('till', 1, () =>
      this.#admin.ask(messages.initProducerIdApi, request, 4),
    )
    this.#producer = { producerId, producerEpoch }
  }

  async #beginTransaction(topic: string): Promise<void> {
    await this.#initProducer(this.nameOf('till'))
    const transactions = [{ ...this.#transaction, topics: partition(topic) }]
    await this.#admin.must(messages.addPartitionsToTxnApi, { transactions }, 4)
  }

  async #joinClassic(isStable: boolean): Promise<void> {
    const groupId = this.nameOf('team')
    const protocols = [{ name: 'range', metadata: new Uint8Array(10) }]
    const join = { groupId, sessionTimeoutMs: 30_000, rebalanceTimeoutMs: 10_000, protocolType: 'consumer', protocols }
    const { memberId } = await this.#admin.must(messages.joinGroupApi, join, 3)
    this.#memberId = memberId
    if (isStable) await this.#admin.must(messages.syncGroupApi, { groupId, memberId, generationId: 1 }, 3)
  }

  #joinStreams(): Promise<unknown> {
    return this.#admin.must(messages.streamsGroupHeartbeatApi, {
      groupId: this.nameOf('app'),
      memberId: 'm1',
      processId: 'p1',
      rebalanceTimeoutMs: 60_000,
      topology: { subtopologies: [{ subtopologyId: '0', sourceTopics: ['shop'] }] },
      activeTasks: [],
      standbyTasks: [],
      warmupTasks: [],
    })
  }

  async #joinShare(): Promise<void> {
    const member = { groupId: this.nameOf('pickers'), memberId: 'm1', subscribedTopicNames: ['shop'] }
    await this.#setShareOffset()
    await this.#admin.must(messages.shareGroupHeartbeatApi, member)
  }

  /** Initializes share partition state. An earlier test case has already created the share state topic. */
  #initializeShareState(): Promise<unknown> {
    const topics = [{ topicId: this.#ids.get('shop')!, partitions: [{ partition: 0 }] }]
    return this.#admin.must(messages.initializeShareGroupStateApi, { groupId: this.nameOf('pickers'), topics })
  }

  #setShareOffset(): Promise<unknown> {
    const topics = [{ topicName: 'shop', partitions: [{ partitionIndex: 0, startOffset: 1 }] }]
    return this.#admin.must(messages.alterShareGroupOffsetsApi, { groupId: this.nameOf('pickers'), topics })
  }

  #joinConsumer(): Promise<unknown> {
    const member = { groupId: this.nameOf('team'), memberId: 'm1', rebalanceTimeoutMs: 60_000 }
    return this.#admin.must(messages.consumerGroupHeartbeatApi, {
      ...member,
      subscribedTopicNames: ['shop'],
      topicPartitions: [],
    })
  }

  async #createToken(): Promise<void> {
    const role = this.#line.case.split('/')[1]!
    const renewers = role.startsWith('renewer') ? [{ principalType: 'User', principalName: this.user }] : []
    const owner = role.startsWith('owner') ? this.user : this.nameOf('ann')
    this.#token = await this.#as(owner, (caller) =>
      caller.must(messages.createDelegationTokenApi, { renewers, maxLifetimeMs: 3_600_000 }),
    )
  }

  async #as<Result>(user: string, work: (caller: Caller) => Promise<Result>): Promise<Result> {
    const caller = await Caller.open(addressOf(this.#disk, 'MAIN'), user)
    return work(caller).finally(() => caller.raw.close())
  }

  #forwardedCreation(): Uint8Array {
    const topics = [{ name: this.nameOf('new'), numPartitions: 1, replicationFactor: 1 }]
    return frameOf(messages.createTopicsApi, { topics, timeoutMs: 15_000 }, 7).subarray(4)
  }

  #forwardedPrincipal(text: string): Uint8Array {
    const recorded = text.includes('nobody') ? 'nobody' : 'admin'
    const writer = new Writer()
    writer.int16(0)
    defaultPrincipalData.write(
      writer,
      { type: 'User', name: this.#line.case.includes('for-caller') ? this.user : recorded },
      0,
    )
    return writer.finish()
  }
}
