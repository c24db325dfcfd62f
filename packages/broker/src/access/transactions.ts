import type {
  BeginRequest,
  EndRequest,
  Operation,
  ProducerAnswer,
  Transaction,
  TransactionFilter,
  TransactionShard,
} from '@ottla/coordinator'
import { TRANSACTION_STATE } from '@ottla/metadata'
import type { ErrorName } from '@ottla/protocol'
import type { CoordinatorPlace } from '../coordinator/internal-topics.ts'
import type { AdmissionRequest } from '../coordinator/transaction-coordinator.ts'
import type { AclOperation } from '../security/authorizer.ts'
import type { Rights } from '../security/rights.ts'
import type { BrokerServices } from './broker-services.ts'

/** Transactional ids, as far as the caller has a right to them. */
export class TransactionAccess {
  readonly #broker: BrokerServices
  readonly #rights: Rights

  constructor(broker: BrokerServices, rights: Rights) {
    this.#broker = broker
    this.#rights = rights
  }

  /** Throws TRANSACTIONAL_ID_AUTHORIZATION_FAILED. */
  withId(operation: AclOperation, transactionalId: string): AuthorizedTransactions {
    this.#rights.require(operation, 'TRANSACTIONAL_ID', transactionalId)
    return new AuthorizedTransactions(this.#broker, transactionalId)
  }

  /** The transactions of this broker that pass the filter and that the caller has the right to see. */
  async all(filter: TransactionFilter): Promise<Transaction[]> {
    const lists = await this.#broker.transactions.host.runOnAll((shard) => shard.list(filter))
    return lists
      .flat()
      .filter(({ transactionalId }) => this.#rights.sees('DESCRIBE', 'TRANSACTIONAL_ID', transactionalId))
  }
}

/** The transactions of one transactional id. */
export class AuthorizedTransactions {
  readonly #broker: BrokerServices
  readonly #transactionalId: string

  constructor(broker: BrokerServices, transactionalId: string) {
    this.#broker = broker
    this.#transactionalId = transactionalId
  }

  /** Rejects with a `KafkaError` where their coordinator is not here, or not yet. */
  run<Response>(operation: Operation<TransactionShard, Response>): Promise<Response> {
    return this.#broker.transactions.host.run(this.#transactionalId, operation)
  }

  begin(request: OfThisId<BeginRequest>): Promise<ProducerAnswer> {
    const { transactions, producerIds } = this.#broker
    return transactions.begin({ ...request, transactionalId: this.#transactionalId }, producerIds)
  }

  end(request: OfThisId<EndRequest>): Promise<ProducerAnswer> {
    const { transactions, producerIds } = this.#broker
    return transactions.end({ ...request, transactionalId: this.#transactionalId }, producerIds)
  }

  /** See `TransactionAdmission`. */
  admit(request: OfThisId<AdmissionRequest>): Promise<ErrorName[][]> | undefined {
    return this.#broker.admission.admit({ ...request, transactionalId: this.#transactionalId })
  }

  /** Their partition and its leader. Creates the topic first where it does not exist. */
  findCoordinator(): Promise<CoordinatorPlace> {
    return this.#broker.coordinatorTopics.placeOf(TRANSACTION_STATE, this.#transactionalId)
  }
}

type OfThisId<Request> = Omit<Request, 'transactionalId'>
