# Mutations are hidden from IntelliSense, but hosts that use MembershipReplica need their reference pages.
apiRules:
  - include:
      uidRegex: ^Membership\.\w+$
      type: Type
