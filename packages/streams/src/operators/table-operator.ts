import type { TableView } from './table-view.ts'

/** The interface through which downstream nodes configure a table while the topology is being built. */
export interface TableOperator<K, V> {
  /** Returns a view for looking up current values. This materializes a source table. */
  view(): TableView<K, V>
  /**
   * Makes the table include old values in its updates. Returns false if that needs a store that the table lacks and
   * `mayAddStore` is false.
   */
  sendOldValues(mayAddStore: boolean): boolean
}
