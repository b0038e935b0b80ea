/*
 * The library's additions to Raft: lists of voters that count once applied, the election gate, admission, and lost folders.
 * src/docs/internals/consensus.md states the bounds and the simplifications. check.sh runs the model, also without each guard.
 */

#ifndef REPLICAS
#define REPLICAS 4
#endif
#ifndef FOUNDERS
#define FOUNDERS 3
#endif
#ifndef ELECTIONS
#define ELECTIONS 2
#endif
#ifndef CHANGES
#define CHANGES 2
#endif
#ifndef WIPES
#define WIPES 1
#endif
#ifndef WRITES
#define WRITES 0
#endif
#if REPLICAS > 5 || ELECTIONS > 4 || CHANGES > 3 || WRITES > 2
#error The sets of bits are too small for these bounds.
#endif

#define Bit(r)                  (1 << (r))
#define Has(set, r)             ((set) >> (r) & 1)
#define Count(set)              (Has(set, 0) + Has(set, 1) + Has(set, 2) + Has(set, 3) + Has(set, 4))
#define IsMajority(some, all)   (2 * Count((some) & (all)) > Count(all))
#define Includes(all, some)     (((all) & (some)) == (some))

/* A log is a set of entries. Each term has six bits, so of two logs the greater number is more up to date. */
#define FirstEntry(t)           Bit(6 * ((t) - 1))

#define NEVER 255

mtype = { follower, candidate, replicating, leading };  /* A leader is replicating until its last entry is committed. */

/* The data folder of each replica. The lists of voters have the versions 1, 2, 3 and so on. */
byte term[REPLICAS];
bool voted[REPLICAS];
int  entries[REPLICAS];
byte logged[REPLICAS];          /* the version of the last list in the log */
byte loggedVoters[REPLICAS];    /* that list */
byte after[REPLICAS] = NEVER;   /* VoteGate: only later versions count */

/* The memory of each replica. */
mtype role[REPLICAS] = follower;
byte used[REPLICAS];            /* the version that a candidate or a leader has applied */
byte answers[REPLICAS];         /* a candidate's votes, or the acknowledgements of a leader's last entry */
byte adding[REPLICAS];          /* the version with which an addition may have begun; 0 for none */

/* The history of the cluster. */
int  committed;
byte voters[6];                 /* the committed lists by version, for up to three changes */
byte ledTerms;
byte elections, changes, writes, wipes;

#define Voters(r)       voters[used[r]]
#define IsAdmitted(r)   (after[r] != NEVER)
#define Leads(r)        (role[r] == replicating || role[r] == leading)
#define MayChange(r)    (role[r] == leading && used[r] >= logged[r])    /* WaitForVotersAsync */
#define Follows(r, t)   ((r) < REPLICAS && IsAdmitted(r) && term[r] <= (t))
#define Followers(t)    (Follows(0, t) | Follows(1, t) << 1 | Follows(2, t) << 2 | Follows(3, t) << 3 | Follows(4, t) << 4)

/*
 * A committed list can arrive at any time: from the log, with a snapshot, or from ConfigurationCatchUp. So a follower may act on each list that its
 * VoteGate lets pass.
 */
#define Names(r, version, other)    ((version) > after[r] && Has(voters[version], other))
#define Knows(r, other)             (Names(r, 1, other) || Names(r, 2, other) || Names(r, 3, other) || Names(r, 4, other))

/* MissesConfiguration. A crash can lose the commit index, so a list is known to be committed only if another one follows it. */
#ifdef NO_ELECTION_GATE
#define MayStand(r, version)    true
#else
#define MayStand(r, version)    (logged[r] <= (version) + 1)
#endif

/*
 * VoterAdmission: an addition ends with its leadership, and a majority confirms the leader after it has read the folder's incarnation. Terms only
 * rise, so all answers were true at that moment.
 */
#ifdef UNCONFIRMED_ADMISSION
#define EndAddition(r)  skip
#define IsConfirmed(r)  true
#else
#define EndAddition(r)  adding[r] = 0
#define IsConfirmed(r)  IsMajority(Followers(term[r]), Voters(r))
#endif

inline beginAddition(r) {
    adding[r] = (MayChange(r) -> used[r] : adding[r])
}

inline stepDown(r) {
    role[r] = follower; used[r] = 0; answers[r] = 0;
    EndAddition(r)
}

inline raiseTerm(r, t) {
    if
    :: t > term[r] -> term[r] = t; voted[r] = false; stepDown(r)
    :: else
    fi
}

inline append(r) {
    entries[r] = entries[r] | (entries[r] + FirstEntry(term[r]));
    role[r] = replicating;
    answers[r] = Bit(r)
}

inline appendList(r, list) {
    adding[r] = 0;  /* SingleChange */
    changes++;
    logged[r]++;
    loggedVoters[r] = list;
    append(r)
}

inline replicate(r, target) {
    raiseTerm(target, term[r]);
    stepDown(target);
    voted[target] = true;   /* This saves states: a later vote in this term was also possible before this step. */
    entries[target] = entries[r];
    logged[target] = logged[r];
    loggedVoters[target] = loggedVoters[r];
    answers[r] = (role[r] == replicating -> answers[r] | Bit(target) : 0);
    printf("r%d stores the log of r%d\n", target, r)
}

inline stand(r, v) {
    atomic {
        Names(r, v, r) && MayStand(r, v) && elections < ELECTIONS;
        if
        :: term[r]++
        :: term[r] = elections + 2      /* A pre-vote can teach a newer term. */
        fi;
        elections++;
        stepDown(r);
        voted[r] = true; role[r] = candidate; used[r] = v; answers[r] = Bit(r);
        printf("r%d stands in term %d with list %d\n", r, term[r], v)
    }
}

proctype Replica(byte me) {
    do
    :: stand(me, 1)
    :: stand(me, 2)
    :: stand(me, 3)
    :: stand(me, 4)
    :: d_step {
        role[me] == candidate && IsMajority(answers[me], Voters(me));
        printf("r%d wins term %d\n", me, term[me]);
        assert(!Has(ledTerms, term[me]));                                               /* A term has one leader. */
        assert(Includes(entries[me], committed) || committed >= FirstEntry(term[me]));  /* It has the commits of earlier terms. */
        ledTerms = ledTerms | Bit(term[me]);
        append(me)
    }
    :: d_step {
        role[me] == leading && writes < WRITES;
        writes++;
        append(me);
        printf("r%d appends a write\n", me)
    }
    :: d_step {
        role[me] == replicating && Has(Voters(me), me) && IsMajority(answers[me], Voters(me));
        printf("r%d commits\n", me);
        assert(Includes(entries[me], committed) || Includes(committed, entries[me]));   /* All commits form one log. */
        committed = committed | entries[me];
        voters[logged[me]] = loggedVoters[me];
        role[me] = leading; answers[me] = 0;
        beginAddition(me)
    }
    :: d_step {
        Leads(me) && voters[used[me] + 1] != 0;
        used[me]++;
        answers[me] = answers[me] & Bit(me);    /* A round has one list of voters. */
        beginAddition(me);
        printf("r%d applies list %d\n", me, used[me])
    }
    :: d_step {
        IsAdmitted(me) && wipes < WIPES;
        wipes++;
        term[me] = 0; voted[me] = false; entries[me] = 0; logged[me] = 0; loggedVoters[me] = 0; after[me] = NEVER;
        stepDown(me);
        adding[me] = 0;
        printf("r%d loses its folder\n", me)
    }
    od
}

proctype Link(byte from, to) {
    do
    :: d_step {
        /* DotNext grants a vote only to a candidate in the voter's own list. */
        role[from] == candidate && Has(Voters(from), to) && Knows(to, from) && entries[from] >= entries[to] &&
            (term[from] > term[to] || term[from] == term[to] && !voted[to]);
        raiseTerm(to, term[from]);
        voted[to] = true;
        answers[from] = answers[from] | Bit(to);
        printf("r%d votes for r%d\n", to, from)
    }
    :: d_step {
        Leads(from) && Has(Voters(from), to) && Follows(to, term[from]);
        replicate(from, to)
    }
    :: d_step {
        MayChange(from) && Has(Voters(from), to) && changes < CHANGES;
        appendList(from, Voters(from) & ~Bit(to));
        printf("r%d appends list %d without r%d\n", from, logged[from], to)
    }
    :: d_step {
        MayChange(from) && !Has(Voters(from), to) && Follows(to, term[from]) && changes < CHANGES;
        replicate(from, to);
        appendList(from, Voters(from) | Bit(to));
        printf("r%d appends list %d with r%d\n", from, logged[from], to)
    }
    :: d_step {
        /* LeaderCalls.AdmitAsync. A replica keeps a list that it has applied before a second admission, so the lowest version counts. */
        adding[from] != 0 && !Has(voters[adding[from]], to) && IsConfirmed(from);
#ifndef ADMISSION_WITHOUT_TERM
        raiseTerm(to, term[from]);
#endif
        after[to] = (adding[from] < after[to] -> adding[from] : after[to]);
        printf("r%d admits r%d for the lists after %d\n", from, to, adding[from])
    }
    od
}

/* The founders have elected r0. The other replicas have empty folders. */
init {
    byte r, other;
    atomic {
        committed = FirstEntry(1);
        voters[1] = Bit(FOUNDERS) - 1;
        role[0] = leading; used[0] = 1; adding[0] = 1;
        for (r : 0 .. FOUNDERS - 1) {
            term[r] = 1; voted[r] = true; entries[r] = committed; logged[r] = 1; loggedVoters[r] = voters[1]; after[r] = 0
        }
        for (r : 0 .. REPLICAS - 1) {
            run Replica(r);
            for (other : 1 .. REPLICAS - 1) { run Link(r, (r + other) % REPLICAS) }
        }
    }
}
