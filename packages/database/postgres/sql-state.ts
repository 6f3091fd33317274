/** SQLSTATEs that the protocols distinguish (PostgreSQL 18, appendix A). */
export const sqlState = {
  uniqueViolation: '23505',
  checkViolation: '23514',
  invalidAuthorization: '28000',
  invalidPassword: '28P01',
  undefinedTable: '42P01',
  invalidCatalogName: '3D000',
  invalidSchemaName: '3F000',
  undefinedObject: '42704',
  duplicateObject: '42710',
  deadlockDetected: '40P01',
  tooManyConnections: '53300',
  lockNotAvailable: '55P03',
  queryCanceled: '57014',
  cannotConnectNow: '57P03',
  readOnlyTransaction: '25006',
  objectNotInPrerequisiteState: '55000',
  /** Raised by the shop's own functions for a transaction that is older than the retention. */
  retired: 'TR001',
} as const;

/** Whether a statement has failed with this SQLSTATE. */
export function hasSqlState(error: unknown, state: string): boolean {
  return error instanceof Error && 'code' in error && error.code === state;
}
