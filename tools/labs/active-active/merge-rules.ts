export const mergeRules = ['apply-remote', 'newest', 'deltas', 'shares'] as const;
export type MergeRule = (typeof mergeRules)[number];

export type RegionNumber = 1 | 2;

export function otherRegion(region: RegionNumber): RegionNumber {
  return region === 1 ? 2 : 1;
}

/**
 * Columns and triggers that a rule adds to the shop's table of products. The shop's statements stay as they are. Their rows
 * pass through the trigger `own_write`, and those of the other region through `remote_write`.
 */
export function schemaOf(rule: MergeRule, region: RegionNumber): string {
  return rules[rule](region, otherRegion(region));
}

const rules: Readonly<Record<MergeRule, (own: RegionNumber, other: RegionNumber) => string>> = {
  /** PostgreSQL's default: the row that arrives last replaces the present one. */
  'apply-remote': () => '',

  /** The row with the newer time remains. The number of the region decides between equal times. */
  newest: (own) => `
    ALTER TABLE inventory.products
      ADD changed_at timestamptz NOT NULL DEFAULT '-infinity', ADD changed_in integer NOT NULL DEFAULT 0;
    ${trigger('own_write', `NEW.changed_at := clock_timestamp(); NEW.changed_in := ${own};`)}
    ${trigger(
      'remote_write',
      `IF (OLD.changed_at, OLD.changed_in) > (NEW.changed_at, NEW.changed_in) THEN RETURN NULL; END IF;`,
    )}`,

  /** Each region has a column for its own sales, which the other one never writes. */
  deltas: (own) => `
    ${withoutCheck}
    ALTER TABLE inventory.products ADD took_1 integer NOT NULL DEFAULT 0, ADD took_2 integer NOT NULL DEFAULT 0;
    ${trigger(
      'own_write',
      `NEW.took_${own} := OLD.took_${own} + OLD.available - NEW.available;
       IF NEW.available < 0 THEN RAISE check_violation; END IF;`,
    )}
    ${trigger(
      'remote_write',
      `NEW.took_${own} := OLD.took_${own};
       NEW.sold := NEW.took_1 + NEW.took_2;
       NEW.available := NEW.initial - NEW.sold;`,
    )}`,

  /**
   * `available` is the region's own share. A region gives pieces away by its column `gave`, and sells only what it has.
   * Each column has one writer, so that nothing conflicts (a bounded counter, Balegas et al. 2015).
   */
  shares: (own, other) => `
    ALTER TABLE inventory.products
      ADD took_1 integer NOT NULL DEFAULT 0, ADD took_2 integer NOT NULL DEFAULT 0,
      ADD gave_1 integer NOT NULL DEFAULT 0, ADD gave_2 integer NOT NULL DEFAULT 0;
    UPDATE inventory.products SET available = ${shareOf('initial', own)};
    ${trigger(
      'own_write',
      `IF NEW.gave_${own} > OLD.gave_${own} THEN NEW.available := OLD.available + OLD.gave_${own} - NEW.gave_${own};
       ELSE NEW.took_${own} := OLD.took_${own} + OLD.available - NEW.available; END IF;`,
    )}
    ${trigger(
      'remote_write',
      `NEW.took_${own} := OLD.took_${own};
       NEW.gave_${own} := OLD.gave_${own};
       NEW.sold := NEW.took_1 + NEW.took_2;
       NEW.available := ${shareOf('NEW.initial', own)} - NEW.gave_${own} + NEW.gave_${other} - NEW.took_${own};`,
    )}`,
};

/** Both regions may sell the last pieces during a cut. A replicated row with a negative stock must not stop replication. */
const withoutCheck = 'ALTER TABLE inventory.products DROP CONSTRAINT products_available_check;';

function shareOf(initial: string, region: RegionNumber): string {
  return region === 1 ? `(${initial} + 1) / 2` : `${initial} / 2`;
}

function trigger(name: 'own_write' | 'remote_write', body: string): string {
  return `
    CREATE FUNCTION inventory.${name}() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN ${body} RETURN NEW; END $$;
    CREATE TRIGGER ${name} BEFORE UPDATE ON inventory.products FOR EACH ROW EXECUTE FUNCTION inventory.${name}();
    ${name === 'remote_write' ? 'ALTER TABLE inventory.products ENABLE REPLICA TRIGGER remote_write;' : ''}`;
}
